# Scrapes the three nodes of 'funes dev'. For another cluster, list the http-port of every node.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: funes
    static_configs:
      - targets: ["localhost:7090", "localhost:7091", "localhost:7092"]

# Scrapes a cluster that has security on. docs/operations/monitoring.md shows how to create the user.
# Relative paths start at the directory of this file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: funes
    scheme: https
    tls_config:
      ca_file: ca.pem
    basic_auth:
      username: prometheus
      password_file: prometheus-password.txt
    static_configs:
      # Each host name must be in the certificate of its node.
      - targets: ["node-1:7090", "node-2:7090", "node-3:7090"]

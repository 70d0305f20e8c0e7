# Three nodes and a command-line client, each in its own container:
#   docker compose -f deploy/compose.yaml up --build --detach
#   docker compose -f deploy/compose.yaml run --rm funes topic create orders --partitions 6
name: funes

x-node: &node
  image: funes:local
  # Only init builds the image, because concurrent builds of one tag collide.
  pull_policy: never
  restart: unless-stopped
  stop_grace_period: 60s
  # The heap is 40% of this limit.
  mem_limit: 2g
  # gRPC, HTTP, Kafka, AMQP, SQS and SNS, MQTT, STOMP
  expose: ["7070", "7090", "9092", "5672", "9324", "1883", "61613"]
  configs: [cluster.yaml]
  healthcheck: {test: [CMD, funes-health, --ready], interval: 10s, start_period: 2m}
  depends_on:
    init: {condition: service_completed_successfully}

services:
  # Creates the certificates on the first start. It runs as root because new volumes belong to root.
  init:
    image: funes:local
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    user: "0"
    network_mode: none
    configs: [cluster.yaml]
    environment:
      FUNES_PROFILES_FILE: /security/admin/profiles.json
    entrypoint: [sh, -ec]
    command:
      - |
        test -e /security/admin/profiles.json ||
          funes security init --config /cluster.yaml --admin-dir /security/admin
        chown -R funes:funes /security
    volumes:
      - ca:/security/ca
      - admin:/security/admin
      - node-1-key:/security/node-1
      - node-2-key:/security/node-2
      - node-3-key:/security/node-3
    healthcheck:
      disable: true

  # Each node mounts only its own key.
  node-1:
    <<: *node
    command: [server, --config, /cluster.yaml, --node, "1"]
    # For this machine. Kafka clients need every node, and the other protocols only one.
    ports:
      - 127.0.0.1:7090:7090
      - 127.0.0.1:5672:5672
      - 127.0.0.1:9324:9324
      - 127.0.0.1:1883:1883
      - 127.0.0.1:61613:61613
      - 127.0.0.1:9092:19092
    volumes:
      - node-1:/var/lib/funes
      - ca:/security/ca:ro
      - node-1-key:/security/node-1:ro
  node-2:
    <<: *node
    command: [server, --config, /cluster.yaml, --node, "2"]
    ports: [127.0.0.1:9093:19092]
    volumes:
      - node-2:/var/lib/funes
      - ca:/security/ca:ro
      - node-2-key:/security/node-2:ro
  node-3:
    <<: *node
    command: [server, --config, /cluster.yaml, --node, "3"]
    ports: [127.0.0.1:9094:19092]
    volumes:
      - node-3:/var/lib/funes
      - ca:/security/ca:ro
      - node-3-key:/security/node-3:ro

  # The nodes advertise their service names, so this client runs inside the network, as admin.
  funes:
    image: funes:local
    pull_policy: never
    profiles: [cli]
    configs: [cluster.yaml]
    environment:
      FUNES_PROFILES_FILE: /security/admin/profiles.json
    volumes:
      - ca:/security/ca:ro
      - admin:/security/admin
    healthcheck:
      disable: true

configs:
  cluster.yaml:
    content: |
      cluster: compose
      data: /var/lib/funes/node-{id}
      bind: 0.0.0.0
      x-node: &ports
        port: 7070
        raft-port: 7080
        http-port: 7090
        kafka-port: 9092
        amqp-port: 5672
        aws-port: 9324
        mqtt-port: 1883
        stomp-port: 61613
      x-host: &host {name: host, port: 19092, advertised-host: localhost}
      nodes:
        - {<<: *ports, id: 1, host: node-1, kafka-listeners: [{<<: *host, advertised-port: 9092}]}
        - {<<: *ports, id: 2, host: node-2, kafka-listeners: [{<<: *host, advertised-port: 9093}]}
        - {<<: *ports, id: 3, host: node-3, kafka-listeners: [{<<: *host, advertised-port: 9094}]}
      security:
        ca: /security/ca/ca.pem
        certificate: /security/node-{id}/node.pem
        key: /security/node-{id}/node.key
        super-users: [admin]

volumes:
  ca:
  admin:
  node-1-key:
  node-2-key:
  node-3-key:
  node-1:
  node-2:
  node-3:

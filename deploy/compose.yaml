# Three nodes and a command-line client, each in its own container:
#   docker compose -f deploy/compose.yaml up --build --detach
#   docker compose -f deploy/compose.yaml run --rm funes topic create orders --partitions 6
name: funes

x-node: &node
  image: funes:0.1.0
  build:
    context: ..
    dockerfile: deploy/Dockerfile
  restart: on-failure
  stop_grace_period: 60s
  ulimits:
    nofile: 1048576
  configs: [cluster.yaml]

services:
  node-1:
    <<: *node
    command: [server, --config, /cluster.yaml, --node, "1"]
    volumes: [node-1:/var/lib/funes]
  node-2:
    <<: *node
    command: [server, --config, /cluster.yaml, --node, "2"]
    volumes: [node-2:/var/lib/funes]
  node-3:
    <<: *node
    command: [server, --config, /cluster.yaml, --node, "3"]
    volumes: [node-3:/var/lib/funes]

  # The nodes advertise their service names, so this client runs inside the network.
  funes:
    image: funes:0.1.0
    profiles: [cli]
    environment:
      FUNES_SERVER: node-1:7070,node-2:7070,node-3:7070
    healthcheck:
      disable: true

configs:
  cluster.yaml:
    content: |
      cluster: compose
      data: /var/lib/funes/node-{id}
      bind: 0.0.0.0
      nodes:
        - {id: 1, host: node-1, port: 7070, raft-port: 7080, kafka-port: 9092}
        - {id: 2, host: node-2, port: 7070, raft-port: 7080, kafka-port: 9092}
        - {id: 3, host: node-3, port: 7070, raft-port: 7080, kafka-port: 9092}

volumes:
  node-1:
  node-2:
  node-3:

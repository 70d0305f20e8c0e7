# The Funes configuration. Each pod runs the node that has its DNS name as host.
cluster: kubernetes
data: /var/lib/funes/node-{id}
bind: 0.0.0.0

x-node: &node
  port: 7070
  raft-port: 7080
  entries-port: 7081
  http-port: 7090
  kafka-port: 9092
  amqp-port: 5672
  aws-port: 9324
  mqtt-port: 1883
  stomp-port: 61613
  # The names of the service for clients. The certificates contain them too.
  http-allowed-hosts: &service [funes, funes.funes, funes.funes.svc, funes.funes.svc.cluster.local]
  aws-allowed-hosts: *service
  mqtt-allowed-hosts: *service
  stomp-allowed-hosts: *service

nodes:
  - {<<: *node, id: 1, host: funes-0.funes-nodes.funes.svc}
  - {<<: *node, id: 2, host: funes-1.funes-nodes.funes.svc}
  - {<<: *node, id: 3, host: funes-2.funes-nodes.funes.svc}

security:
  ca: security/ca.pem
  certificate: security/node-{id}.pem
  key: security/node-{id}.key
  super-users: [admin]

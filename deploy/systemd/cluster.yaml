# /etc/funes/cluster.yaml, the same on every machine. Remove the ports of protocols that you do not use.
cluster: production
# The unit can write only under /var/lib/funes, unless you allow other paths; see README.md.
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

nodes:
  - {<<: *node, id: 1, host: funes-1.example.net}
  - {<<: *node, id: 2, host: funes-2.example.net}
  - {<<: *node, id: 3, host: funes-3.example.net}

# For backups and tiered storage: an S3 bucket, or a directory that all machines share.
#object-store:
#  directory: /mnt/shared/funes

# `funes security init --config cluster.yaml` creates these files.
security:
  ca: security/ca.pem
  certificate: security/node-{id}.pem
  key: security/node-{id}.key
  super-users: [admin]

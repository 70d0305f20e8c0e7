cluster: behavior
data: node-{id}
disk-reserve-bytes: 0
raft-groups: 1
offsets-retention-millis: 3000000000000
object-store: {directory: store}
nodes:
  - {id: 1, host: 127.0.0.1, port: 11171, raft-port: 11181, http-port: 11191}

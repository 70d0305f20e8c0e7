# A cluster of three nodes. The same file goes to every node; each is started with its own id:
#
#   funes server --config cluster.yaml --node 1
#
# There is no separate formatting step: the nodes of this list create the cluster when they first
# find each other. A node refuses a data folder of another cluster or node.

# The name of the cluster.
cluster: funes

# Where a node keeps its data; {id} is the node's id. A disk of its own is best.
data: /var/lib/funes/node-{id}

# On how many nodes each record is. Default: 3, or as many nodes as there are.
replication-factor: 3

# The nodes that the cluster begins with; others come and go later, with "funes server --join" and
# "funes cluster add-node". Clients connect to port, the nodes among each other to raft-port.
nodes:
  - {id: 1, host: funes-1.example.net, port: 7070, raft-port: 7080}
  - {id: 2, host: funes-2.example.net, port: 7070, raft-port: 7080}
  - {id: 3, host: funes-3.example.net, port: 7070, raft-port: 7080}

# A node listens on its host and gives that address to clients. Behind NAT, in a container, or where
# the host name resolves to 127.0.1.1, set the local address to listen on:
#
#   bind: 0.0.0.0
#
# If clients need another address than the nodes use, add it to the node's entry:
#
#   - {id: 1, host: funes-1.example.net, port: 7070, raft-port: 7080,
#      advertised-host: funes.example.com, advertised-port: 17071}
#
# "funes server --config cluster.yaml --check" validates this file.

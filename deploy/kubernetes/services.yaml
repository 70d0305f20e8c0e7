# Gives each pod its DNS name. Nodes must reach each other before they can be ready.
apiVersion: v1
kind: Service
metadata:
  name: funes-nodes
  labels:
    app.kubernetes.io/name: funes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: funes
  ports:
    - {name: grpc, port: 7070}
    - {name: raft, port: 7080}
    - {name: entries, port: 7081}
    - {name: http, port: 7090}
    - {name: kafka, port: 9092}
---
# One address for clients, which leads to a ready node. Funes and Kafka clients learn the
# addresses of the pods from it.
apiVersion: v1
kind: Service
metadata:
  name: funes
  labels:
    app.kubernetes.io/name: funes
spec:
  selector:
    app.kubernetes.io/name: funes
  ports:
    - {name: grpc, port: 7070}
    - {name: http, port: 7090}
    - {name: kafka, port: 9092}
    - {name: amqp, port: 5672}
    - {name: aws, port: 9324}
    - {name: mqtt, port: 1883}
    - {name: stomp, port: 61613}

# One address for clients, which leads to a ready node.
apiVersion: v1
kind: Service
metadata:
  {{- include "funes.metadata" (list . "") | nindent 2 }}
spec:
  selector:
    {{- include "funes.nodeLabels" . | nindent 4 }}
  ports:
    {{- range $protocol, $port := include "funes.ports" . | fromJson }}
    - {name: {{ $protocol }}, port: {{ $port }}, appProtocol: tls}
    {{- end }}
---
# The names of the pods, which Funes and Kafka clients are given.
apiVersion: v1
kind: Service
metadata:
  {{- include "funes.metadata" (list . "-nodes") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "funes.nodeLabels" . | nindent 4 }}
  ports:
    {{- range $protocol, $port := include "funes.ports" . | fromJson }}
    - {name: {{ $protocol }}, port: {{ $port }}, appProtocol: tls}
    {{- end }}
{{- range include "funes.pods" . | fromJsonArray }}
---
# Nodes reach each other by id, because a lost node and its successor need different addresses.
apiVersion: v1
kind: Service
metadata:
  {{- include "funes.metadata" (list $ (printf "-node-%d" (int .id))) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ .name }}
  ports:
    - {name: grpc, port: 7070, appProtocol: tls}
    - {name: raft, port: 7080, appProtocol: tls}
    - {name: entries, port: 7081, appProtocol: tls}
{{- end }}

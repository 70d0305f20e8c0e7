{{- $name := include "funes.name" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "funes.metadata" (list . "-config") | nindent 2 }}
data:
  {{- include "funes.files" . | nindent 2 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "funes.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "funes.nodeLabels" . | nindent 6 }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "funes.metadata" (list . "") | nindent 2 }}
  annotations:
    funes/tls-source: {{ .Values.tls.source }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicas }}
  # No node is ready without a quorum, so the pods must start together. Updates still take turns.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "funes.nodeLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "funes.podLabels" (list . "node" "podLabels") | nindent 8 }}
      annotations:
        # A changed setting restarts the nodes, but a changed list of nodes does not.
        funes/config: {{ print (include "funes.config" (list . (list (dict "name" "any" "id" 1)))) .Values.zones | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "funes.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ add .Values.stopWaitSeconds 90 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      {{- include "funes.placement" . | nindent 6 }}
      initContainers:
        - name: restore
          command: [bash, /etc/funes/config/node, restore]
          resources: {{ toJson .Values.resources }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- with include "funes.toolJavaOptions" . }}
            - {name: FUNES_JAVA_OPTS, value: {{ quote . }}}
            {{- end }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          {{- include "funes.container" . | nindent 10 }}
            - {name: data, mountPath: /var/lib/funes}
      containers:
        - name: funes
          command: [bash, /etc/funes/config/node, start]
          resources: {{ toJson .Values.resources }}
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: NODES_SERVICE, value: {{ include "funes.nodesHost" . }}}
            - {name: STOP_WAIT_SECONDS, value: {{ quote .Values.stopWaitSeconds }}}
            - {name: FUNES_LOG_FORMAT, value: json}
            {{- with .Values.javaOptions }}
            - {name: FUNES_JAVA_OPTS, value: {{ quote . }}}
            {{- end }}
            - name: FUNES_CONFIG_NODE__ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          ports:
            - {name: raft, containerPort: 7080}
            - {name: entries, containerPort: 7081}
            {{- range $protocol, $port := include "funes.ports" . | fromJson }}
            - {name: {{ $protocol }}, containerPort: {{ $port }}}
            {{- end }}
          # Allows 15 minutes for recovery after a crash.
          startupProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 180
          livenessProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 60
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          lifecycle:
            preStop:
              exec:
                command: [bash, /etc/funes/config/node, stop]
          {{- include "funes.container" . | nindent 10 }}
            - {name: data, mountPath: /var/lib/funes}
      volumes:
        {{- include "funes.volumes" (list . "-config" "node") | nindent 8 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.class }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}

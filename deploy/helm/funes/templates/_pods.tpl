{{/* What all pods have in their spec. */}}
{{- define "funes.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- range $key, $value := pick .Values "serviceAccountName" "nodeSelector" "tolerations" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end -}}

{{/* What all containers have. It ends in the list of mounts. */}}
{{- define "funes.container" -}}
image: {{ print .Values.image.repository ":" .Values.image.tag | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- with .Values.envFrom }}
envFrom: {{ toJson . }}
{{- end }}
volumeMounts:
  - {name: config, mountPath: /etc/funes/config, readOnly: true}
  - {name: tls, mountPath: /etc/funes/tls, readOnly: true}
  - {name: tmp, mountPath: /tmp}
  {{- range .Values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end -}}

{{/* Takes the root, the suffix of the ConfigMap, and "node" or "admin". 288 is the mode 0440. */}}
{{- define "funes.volumes" -}}
{{- $root := first . -}}
- name: config
  configMap: {name: {{ include "funes.name" $root }}{{ index . 1 }}}
- name: tls
  secret: {secretName: {{ include "funes.tlsSecret" (list $root (last .)) | quote }}, defaultMode: 288, optional: {{ eq (index . 1) "-check" }}}
- name: tmp
  emptyDir: {sizeLimit: 256Mi}
{{- range $root.Values.extraVolumes }}
- {{ toJson . }}
{{- end }}
{{- end -}}

{{/* The template of a pod in which `funes` runs as admin. Takes root, component, config, command and users. */}}
{{- define "funes.toolPod" -}}
{{- $root := .root -}}
{{- $servers := list -}}
{{- range until (int $root.Values.replicationFactor) -}}
  {{- $servers = append $servers (printf "%s-%d.%s:7070" (include "funes.name" $root) . (include "funes.nodesHost" $root)) -}}
{{- end -}}
metadata:
  labels:
    {{- include "funes.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ .component }}
spec:
  {{- include "funes.pod" $root | nindent 2 }}
  restartPolicy: {{ eq .component "admin" | ternary "Always" "Never" }}
  terminationGracePeriodSeconds: 1
  containers:
    - name: funes
      command: {{ toJson .command }}
      resources: {{ toJson $root.Values.toolResources }}
      env:
        - {name: NODES_SERVICE, value: {{ include "funes.nodesHost" $root }}}
        - {name: FUNES_SERVER, value: {{ join "," $servers | quote }}}
        - {name: FUNES_TLS_CA, value: /etc/funes/tls/ca.crt}
        - {name: FUNES_TLS_CERT, value: /etc/funes/tls/tls.crt}
        - {name: FUNES_TLS_KEY, value: /etc/funes/tls/tls.key}
        {{- range $root.Values.env }}
        - {{ toJson . }}
        {{- end }}
      {{- include "funes.container" $root | nindent 6 }}
        {{- if .users }}
        - {name: users, mountPath: /etc/funes/users, readOnly: true}
        {{- end }}
  volumes:
    {{- include "funes.volumes" (list $root .config "admin") | nindent 4 }}
    {{- with .users }}
    - name: users
      projected:
        defaultMode: 288
        sources:
          {{- range . }}
          - secret: {name: {{ quote .secret }}, items: [{key: password, path: {{ quote .name }}}]}
          {{- end }}
    {{- end }}
{{- end -}}

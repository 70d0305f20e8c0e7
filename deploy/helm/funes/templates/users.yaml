{{- range include "funes.users" . | fromJson }}
{{- if .generated }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "funes.metadata" (list $ (trimPrefix (include "funes.name" $) .secret)) | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  username: {{ b64enc .name | quote }}
  password: {{ lookup "v1" "Secret" $.Release.Namespace .secret | dig "data" "password" (randAlphaNum 32 | b64enc) | quote }}
{{- end }}
{{- end }}
{{- if include "funes.users" . | contains `"generated":true` }}
---
# A tool that renders the chart without reading the cluster fails here, instead of replacing the passwords.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "funes.metadata" (list . "-passwords") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-wave: "-1"
immutable: true
data:
  id: {{ print (include "funes.name" .) "-passwords" | lookup "v1" "ConfigMap" .Release.Namespace | dig "data" "id" uuidv4 | quote }}
{{- end }}

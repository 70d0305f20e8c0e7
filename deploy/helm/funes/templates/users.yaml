{{- range include "funes.users" . | fromJson }}
{{- if .generated }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "funes.metadata" (list $ (trimPrefix (include "funes.name" $) .secret)) | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
immutable: true
data:
  username: {{ b64enc .name | quote }}
  password: {{ lookup "v1" "Secret" $.Release.Namespace .secret | dig "data" "password" (randAlphaNum 32 | b64enc) | quote }}
{{- end }}
{{- end }}

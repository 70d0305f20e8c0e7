{{- define "funes.name" -}}
{{- contains "funes" .Release.Name | ternary .Release.Name (print .Release.Name "-funes") -}}
{{- end -}}

{{/* The headless service. A certificate with this name is that of a node. */}}
{{- define "funes.nodesHost" -}}
{{ include "funes.name" . }}-nodes.{{ .Release.Namespace }}.svc
{{- end -}}

{{- define "funes.labels" -}}
app.kubernetes.io/name: funes
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "funes.nodeLabels" -}}
{{ include "funes.labels" . }}
app.kubernetes.io/component: node
{{- end -}}

{{/* Takes the root and the suffix of the name. */}}
{{- define "funes.metadata" -}}
{{- $root := first . -}}
name: {{ include "funes.name" $root }}{{ last . }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "funes.labels" $root | nindent 2 }}
{{- end -}}

{{/* The client ports by name, as JSON. */}}
{{- define "funes.ports" -}}
{{- $ports := dict "grpc" 7070 "http" 7090 -}}
{{- range $name, $port := dict "kafka" 9092 "amqp" 5672 "aws" 9324 "mqtt" 1883 "stomp" 61613 -}}
  {{- if get $.Values.protocols $name }}{{ $_ := set $ports $name $port }}{{ end -}}
{{- end -}}
{{- toJson $ports -}}
{{- end -}}

{{/* The names that lead to any node, as JSON. */}}
{{- define "funes.sharedHosts" -}}
{{- $name := include "funes.name" . -}}
{{- $short := print $name "." .Release.Namespace -}}
{{- $hosts := list $name $short (print $short ".svc") (print $short ".svc." .Values.clusterDomain) -}}
{{- if .Values.external.enabled }}{{ $hosts = append $hosts (print $name "." .Values.external.domain) }}{{ end -}}
{{- concat $hosts .Values.extraHosts | toJson -}}
{{- end -}}

{{/* With wildcards, a new node needs no new certificate. */}}
{{- define "funes.certificateHosts" -}}
{{- $nodes := include "funes.nodesHost" . -}}
{{- $hosts := list $nodes (print "*." $nodes) (print "*." $nodes "." .Values.clusterDomain) "localhost" -}}
{{- if .Values.external.enabled }}{{ $hosts = append $hosts (print "*." .Values.external.domain) }}{{ end -}}
{{- include "funes.sharedHosts" . | fromJsonArray | concat $hosts | toJson -}}
{{- end -}}

{{/* Takes the root, and "node" or "admin". */}}
{{- define "funes.tlsSecret" -}}
{{- $tls := (first .).Values.tls -}}
{{- if eq $tls.source "secrets" -}}
{{ get $tls (print (last .) "Secret") | required (printf "tls.source=secrets needs tls.%sSecret" (last .)) }}
{{- else -}}
{{ include "funes.name" (first .) }}-{{ last . }}-{{ eq $tls.source "generated" | ternary "tls" "certificate" }}
{{- end -}}
{{- end -}}

{{/* Each user's name, secret, and whether the chart generates that, as JSON. */}}
{{- define "funes.users" -}}
{{- $listed := .Values.users -}}
{{- if .Values.monitoring.enabled -}}
  {{- $listed = append $listed (dict "name" "prometheus" "secret" .Values.monitoring.secret) -}}
{{- end -}}
{{- $users := dict -}}
{{- range $listed -}}
  {{- $own := printf "%s-user-%s" (include "funes.name" $) (regexReplaceAll "[^a-z0-9]+" (lower .name) "-" | trimSuffix "-") -}}
  {{- if hasKey $users $own }}{{ fail (printf "users: %s is listed twice, or differs from another name only in case or punctuation" .name) }}{{ end -}}
  {{- $_ := set $users $own (dict "name" .name "secret" (.secret | default $own) "generated" (not .secret)) -}}
{{- end -}}
{{- toJson $users -}}
{{- end -}}

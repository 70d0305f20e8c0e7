{{/*
Not empty if the running release shows that each node can have a machine of its own.
Only then may tainted machines count in the spread, because an empty control plane would otherwise keep a pod pending.
The machines themselves cannot be counted, because `lookup` fails for an installer who may not list them.
*/}}
{{- define "funes.hasEnoughMachines" -}}
{{- $name := include "funes.name" . -}}
{{- $set := lookup "apps/v1" "StatefulSet" .Release.Namespace $name -}}
{{- range dig "spec" "template" "spec" "topologySpreadConstraints" list $set -}}
  {{- if eq .topologyKey "kubernetes.io/hostname" -}}
    {{- /* A pod may be waiting for a drained machine, so an earlier finding holds. */ -}}
    {{- $count := int $set.spec.replicas -}}
    {{- if or (ne .whenUnsatisfiable "DoNotSchedule") (eq (get . "nodeTaintsPolicy") "Honor") -}}
      {{- $machines := list -}}
      {{- range until $count -}}
        {{- $machines = lookup "v1" "Pod" $.Release.Namespace (printf "%s-%d" $name .) | dig "spec" "nodeName" "" | append $machines -}}
      {{- end -}}
      {{- $count = compact $machines | uniq | len -}}
    {{- end -}}
    {{- if ge $count (int $.Values.replicas) }}true{{ end -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Where the pods of the nodes may run. With --reuse-values, a release of an earlier chart has no `placement`. */}}
{{- define "funes.placement" -}}
{{- $placement := .Values.placement | default dict -}}
{{- $machines := $placement.machines | default "auto" -}}
{{- $nodes := dict "matchLabels" (include "funes.nodeLabels" . | fromYaml) -}}
{{- $affinity := .Values.affinity | default dict | deepCopy -}}
{{- if eq $machines "separate" -}}
  {{- $required := "requiredDuringSchedulingIgnoredDuringExecution" -}}
  {{- $anti := $affinity.podAntiAffinity | default dict -}}
  {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $nodes -}}
  {{- $_ := set $affinity "podAntiAffinity" (set $anti $required (append (get $anti $required | default list) $term)) -}}
{{- end -}}
{{- with $affinity -}}
affinity: {{ toJson . }}
{{ end -}}
topologySpreadConstraints:
  {{- /* With Honor, a cordoned machine would not count, and its pod would join another one for good. */}}
  - topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: {{ eq $machines "shared" | ternary "ScheduleAnyway" "DoNotSchedule" }}
    nodeTaintsPolicy: {{ if and (eq $machines "auto") (not (include "funes.hasEnoughMachines" .)) }}Honor{{ else }}Ignore{{ end }}
    maxSkew: 1
    labelSelector: {{ toJson $nodes }}
  {{- /* The default is a preference, because a machine without this label could otherwise take no pod. */}}
  - topologyKey: topology.kubernetes.io/zone
    {{- with $placement.minZones }}
    whenUnsatisfiable: DoNotSchedule
    minDomains: {{ int . }}
    {{- else }}
    whenUnsatisfiable: ScheduleAnyway
    {{- end }}
    nodeTaintsPolicy: Honor
    maxSkew: 1
    labelSelector: {{ toJson $nodes }}
{{- end -}}

{{- define "carecord.labels" -}}
app.kubernetes.io/name: carecord
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "carecord.restricted" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{/* A Kubernetes quantity in thousandths. */}}
{{- define "carecord.thousandths" -}}
{{- $factors := dict "m" 0.001 "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) }}
{{- if not (hasKey $factors $unit) }}{{ fail (printf "resources: %v has an unknown unit" .) }}{{ end }}
{{- mulf (trimSuffix $unit (toString .)) (get $factors $unit) 1000 | ceil | int64 }}
{{- end }}

{{/* The sum of the resources of the host's processes. It has a limit only if each of them has that limit. */}}
{{- define "carecord.hostResources" -}}
{{- $values := . }}
{{- $roles := compact (list "ca" "peer" (ternary "orderer" "" .organisation.orderer) (ternary "portal" "" .portal.enabled)) }}
{{- $all := dict "requests" dict "limits" dict }}
{{- range $kind, $sums := $all }}
{{- range $resource := list "cpu" "memory" "ephemeral-storage" }}
{{- $sum := 0 }}
{{- $count := 0 }}
{{- range $roles }}
{{- with dig . $kind $resource "" $values.resources }}
{{- $sum = add $sum (include "carecord.thousandths" .) }}
{{- $count = add1 $count }}
{{- end }}
{{- end }}
{{- if and $count (or (eq $kind "requests") (eq (int $count) (len $roles))) }}
{{- $_ := set $sums $resource (ternary (printf "%dm" $sum) (printf "%d" (div $sum 1000)) (eq $resource "cpu")) }}
{{- end }}
{{- end }}
{{- end }}
{{- toJson $all }}
{{- end }}

{{/* What all containers of the carecord image share. Takes the chart's context and a key of `resources`, or "host". */}}
{{- define "carecord.container" -}}
{{- $values := (first .).Values }}
{{- $role := last . -}}
image: {{ required "image is required" $values.image | quote }}
workingDir: /exchange
{{ include "carecord.restricted" . }}
resources: {{ if eq $role "host" }}{{ include "carecord.hostResources" $values }}{{ else }}{{ get $values.resources $role | toJson }}{{ end }}
env:
  - { name: CARECORD_DIR, value: /var/lib/carecord/host }
  - { name: CARECORD_LOG_STDOUT, value: "1" }
  {{- if and $values.caPassphraseSecret (has $role (list "ca" "portal" "host")) }}
  - name: CARECORD_CA_PASSPHRASE
    valueFrom:
      secretKeyRef: { name: {{ quote $values.caPassphraseSecret }}, key: passphrase }
  {{- end }}
volumeMounts:
  - { name: data, mountPath: /var/lib/carecord }
  - { name: exchange, mountPath: /exchange }
  - { name: tmp, mountPath: /tmp }
  {{- if eq $role "portal" }}
  - { name: portal, mountPath: /etc/carecord, readOnly: true }
  {{- end }}
  {{- range $values.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* The same for BusyBox, which sees the exchanged files and no key. */}}
{{- define "carecord.tools" -}}
image: {{ quote .Values.toolsImage }}
{{ include "carecord.restricted" . }}
  runAsUser: 10002
resources: {{ toJson .Values.resources.tools }}
volumeMounts:
  - { name: exchange, mountPath: /exchange }
{{- end }}

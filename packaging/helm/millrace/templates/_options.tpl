{{/*
The pod options of one role, as JSON: the chart's defaults, then the values for all pods, then those of the role. The
argument is that of millrace.workload, with the parsed spec and the name of the objects.

"helm upgrade --reuse-values" ignores the new chart's values.yaml, so the defaults are here, and any value can be missing.
*/}}
{{- define "millrace.options" -}}
{{- $options := include "millrace.defaultOptions" . | fromYaml }}
{{- range $values := list .root.Values .values }}
  {{- range $key, $current := $options }}
    {{- with get $values $key }}
      {{- if ne (kindOf .) (kindOf $current) }}
        {{- fail (printf "%s must be a %s" $key (kindOf $current | replace "slice" "list")) }}
      {{- else if kindIs "slice" . }}
        {{- $_ := set $options $key (concat $current .) }}
      {{- else if kindIs "map" . }}
        {{- $_ := set $options $key (mergeOverwrite $current (deepCopy .)) }}
      {{- else }}
        {{- $_ := set $options $key . }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- if ne $options.podLabels.app .name }}{{ fail "podLabels must not set app, because the chart selects pods by that label" }}{{ end }}
{{- /* YAML and --set turn an unquoted 4 or true into a value that Kubernetes rejects here. */}}
{{- range $texts := list $options.podAnnotations $options.podLabels $options.nodeSelector }}
  {{- range $key, $value := $texts }}{{ $_ := set $texts $key (include "millrace.text" $value) }}{{ end }}
{{- end }}
{{- toJson $options }}
{{- end }}

{{/* A value as text. Helm reads a whole number in a file as a float, and would print 20270104 as 2.0270104e+07. */}}
{{- define "millrace.text" -}}
{{- if and (kindIs "float64" .) (eq (float64 (int64 .)) .) }}{{ int64 . }}{{ else }}{{ . }}{{ end }}
{{- end }}

{{- define "millrace.defaultOptions" -}}
serviceAccountName: ""
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
podAnnotations:
  prometheus.io/scrape: "true"
  prometheus.io/port: "{{ .spec.metricsPort | default .spec.port }}"
  {{- if .root.Values.restartOnChange }}
  checksum/settings: {{ include (print .root.Template.BasePath "/settings.yaml") .root | sha256sum | quote }}
  {{- end }}
podLabels:
  app: {{ .name }}
  # A new version restarts the pods, even if the image's tag stays the same.
  app.kubernetes.io/version: {{ quote .root.Chart.AppVersion }}
nodeSelector: {}
affinity: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podSecurityContext:
  runAsNonRoot: true
  {{- if ne (toString .root.Values.platformAssignsUser) "true" }}
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
startupProbe: { httpGet: { path: /health/live, port: {{ .spec.port }} }, periodSeconds: 2, failureThreshold: 60 }
storageClass: ""
{{- end }}

{{/* The entries of env for a list of variables. Of several with one name, the last applies. */}}
{{- define "millrace.variables" -}}
{{- $last := dict }}
{{- range $index, $variable := . }}{{ $_ := set $last .name $index }}{{ end }}
{{- range $index, $variable := . }}
{{- if eq $index (get $last .name) }}
- {{ toJson (hasKey . "value" | ternary (set (deepCopy .) "value" (include "millrace.text" .value)) .) }}
{{- end }}
{{- end }}
{{- end }}

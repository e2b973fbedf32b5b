{{- $isRegion := include "millrace.isRegion" . }}
{{- range $role := ternary (list "edge" "worker" "webhooks" "manage" "bill") (list "serve") (eq $isRegion "true") }}
{{- $values := get $.Values.region $role | default $.Values.single }}
---
{{ include "millrace.workload" (dict "root" $ "role" $role "values" $values "spec" (include (print "millrace." $role) $)) }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ .Release.Name }}{{ with (.Values.service).annotations }}, annotations: {{ toJson . }}{{ end }} }
spec:
  {{- with (.Values.service).type }}
  type: {{ . }}
  {{- end }}
  selector: { app: {{ .Release.Name }}-{{ if $isRegion }}edge{{ else }}serve{{ end }} }
  ports: [{ name: http, port: 80, targetPort: 8080 }]
{{- if $isRegion }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ .Release.Name }}-manage }
spec: { selector: { app: {{ .Release.Name }}-manage }, ports: [{ name: http, port: 9300 }] }
{{- end }}

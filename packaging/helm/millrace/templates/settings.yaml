{{- $isRegion := include "millrace.isRegion" . -}}
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}-settings }
data:
  settings.json: |
    {{- mergeOverwrite (deepCopy (ternary .Values.region.settings dict (eq $isRegion "true"))) .Values.settings | toPrettyJson | nindent 4 }}
{{- if $isRegion }}
---
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}-addresses }
data:
  BROKERS: {{ join ";" .Values.region.brokers | quote }}
  MANAGEMENT: http://{{ .Release.Name }}-manage:9300
  DATABASE: {{ quote .Values.region.database }}
{{- end }}

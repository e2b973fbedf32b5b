{{- $isRegion := include "millrace.isRegion" . -}}
{{- $settings := mergeOverwrite (deepCopy (ternary .Values.region.settings dict (eq $isRegion "true"))) .Values.settings -}}
{{- $proxies := ($settings.Proxies).Trusted | default list -}}
{{- /* With no trusted proxy, all clients share the limit on wrong keys. With too many, any pod can forge its address. */ -}}
{{- if and (or .Values.ingress.host .Values.ingress.accountHost) (not $proxies) -}}
{{- fail "A host name needs settings.Proxies.Trusted: the addresses or networks of your ingress controller's pods, such as {10.42.7.0/24}" -}}
{{- end -}}
{{- if and (has "10.0.0.0/8" $proxies) (has "172.16.0.0/12" $proxies) (has "192.168.0.0/16" $proxies) -}}
{{- fail "settings.Proxies.Trusted lists all private addresses. List only those of your ingress controller's pods, or set it to null" -}}
{{- end -}}
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ .Release.Name }}-settings }
data:
  settings.json: |
    {{- $settings | toPrettyJson | nindent 4 }}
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

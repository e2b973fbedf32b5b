{{/* By default, ingress-nginx rejects bodies above 1 MiB and waits 60 seconds. Millrace has its own limits. */}}
{{- define "millrace.ingressAnnotations" -}}
nginx.ingress.kubernetes.io/proxy-body-size: "0"
nginx.ingress.kubernetes.io/proxy-request-buffering: "off"
nginx.ingress.kubernetes.io/proxy-read-timeout: "120"
{{- end }}

{{- with .Values.ingress }}
{{- if and .accountHost (not (include "millrace.isRegion" $)) }}
{{- fail "ingress.accountHost needs mode=region; a single server has its console at ingress.host" }}
{{- end }}
{{- if and .accountHost (eq .accountHost .host) }}
{{- fail "ingress.accountHost must differ from ingress.host, because the edges also serve paths under /v1/account" }}
{{- end }}
{{- if and (or .host .accountHost) (not ($.Values.httpRoute).parentRefs) -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $.Release.Name }}
  annotations: {{ mergeOverwrite (include "millrace.ingressAnnotations" . | fromYaml) (.annotations | default dict) | toJson }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if .tlsSecret }}
  tls: [{ secretName: {{ quote .tlsSecret }}, hosts: {{ list .host .accountHost | compact | toJson }} }]
  {{- end }}
  rules:
    {{- with .host }}
    - host: {{ quote . }}
      http:
        paths:
          - { path: /, pathType: Prefix, backend: { service: { name: {{ $.Release.Name }}, port: { name: http } } } }
    {{- end }}
    {{- with .accountHost }}
    - host: {{ quote . }}
      http:
        paths:
          {{- range list "/console" "/v1/account" }}
          - { path: {{ . }}, pathType: Prefix, backend: { service: { name: {{ $.Release.Name }}-manage, port: { name: http } } } }
          {{- end }}
    {{- end }}
{{- end }}
{{- end }}

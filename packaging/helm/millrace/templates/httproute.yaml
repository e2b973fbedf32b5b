{{- if (.Values.httpRoute).parentRefs }}
{{- if not (or .Values.ingress.host .Values.ingress.accountHost) }}
{{- fail "httpRoute.parentRefs needs a host name in ingress.host or ingress.accountHost" }}
{{- end }}
{{- $images := dict "host" .Values.ingress.host "service" .Release.Name "port" 80 "paths" (list "/") }}
{{- $account := dict "host" .Values.ingress.accountHost "service" (print .Release.Name "-manage") "port" 9300 "paths" (list "/console" "/v1/account") }}
{{- range list $images $account }}
{{- if .host }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: {{ .service }}, annotations: {{ $.Values.httpRoute.annotations | default dict | toJson }} }
spec:
  parentRefs: {{ toJson $.Values.httpRoute.parentRefs }}
  hostnames: [{{ quote .host }}]
  rules:
    - matches:
        {{- range .paths }}
        - path: { type: PathPrefix, value: {{ . }} }
        {{- end }}
      # A Gateway can pass these headers on from the client, and Millrace would trust them.
      filters: [{ type: RequestHeaderModifier, requestHeaderModifier: { remove: [X-Forwarded-Host, X-Forwarded-Prefix] } }]
      backendRefs: [{ name: {{ .service }}, port: {{ .port }} }]
      {{- with dig "timeout" "0s" $.Values.httpRoute }}
      timeouts: { request: {{ quote . }} }
      {{- end }}
{{- end }}
{{- end }}
{{- end }}

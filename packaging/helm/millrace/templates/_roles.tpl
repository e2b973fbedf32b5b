{{/* The spec of each role, as _workload.tpl describes it. */}}

{{- define "millrace.serve" -}}
port: 8080
metricsPort: 9001
servesClients: true
args: [--data=/data]
env:
{{ include "millrace.processorVariable" . }}
{{- end }}

{{/* The volume has the image cache, and the usage records that have not been shipped yet. */}}
{{- define "millrace.edge" -}}
port: 8080
metricsPort: 9001
servesClients: true
graceSeconds: 120
secrets: [region, feed]
args:
- --internal-urls=http://*:9000
- --advertise=http://$(POD_IP):9000
- --brokers=$(BROKERS)
- --management=$(MANAGEMENT)
- --secret-file=/run/secrets/millrace/region
- --feed-secret-file=/run/secrets/millrace/feed
- --identity=/data/identity
env:
- { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
{{ include "millrace.queueVariables" . }}
{{ include "millrace.storeVariables" . }}
{{- end }}

{{/* Workers must not have the other keys, which grant access to tenants' secrets. */}}
{{- define "millrace.worker" -}}
port: 9100
secrets: [region]
args:
- --brokers=$(BROKERS)
- --secret-file=/run/secrets/millrace/region
env:
{{ include "millrace.processorVariable" . }}
{{ include "millrace.queueVariables" . }}
{{ include "millrace.storeVariables" . }}
{{- end }}

{{- define "millrace.webhooks" -}}
port: 9200
secrets: [feed]
args:
- --brokers=$(BROKERS)
- --management=$(MANAGEMENT)
- --feed-secret-file=/run/secrets/millrace/feed
- --identity=/data/identity
env:
{{ include "millrace.queueVariables" . }}
{{ include "millrace.storeVariables" . }}
{{- end }}

{{/* The owner's token is a secret, because one that management generates could not be saved to the read-only volume. */}}
{{- define "millrace.manage" -}}
port: 9300
metricsPort: 9301
servesClients: true
secrets: [feed, owner-token, postgres-password, seal]
args:
- --database=$(DATABASE)
- --password-file=/run/secrets/millrace/postgres-password
- --seal-file=/run/secrets/millrace/seal
- --secret-file=/run/secrets/millrace/feed
env:
- { name: Management__Callers__OwnerFile, value: /run/secrets/millrace/owner-token }
- { name: Billing__WorkFolder, value: /data/work }
{{ include "millrace.storeVariables" . }}
{{- end }}

{{- define "millrace.bill" -}}
port: 9400
secrets: [postgres-password, seal]
env:
- { name: Billing__WorkFolder, value: /data/work }
- { name: Management__Store__Postgres, valueFrom: { configMapKeyRef: { name: {{ .Release.Name }}-addresses, key: DATABASE } } }
- { name: Management__Store__PasswordFile, value: /run/secrets/millrace/postgres-password }
- { name: Management__Store__SealFile, value: /run/secrets/millrace/seal }
{{ include "millrace.storeVariables" . }}
{{- end }}

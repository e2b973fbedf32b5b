{{- define "millrace.isRegion" -}}
{{- if not (has .Values.mode (list "single" "region")) }}{{ fail "mode must be single or region" }}{{ end -}}
{{- if eq .Values.mode "region" }}true{{ end -}}
{{- end }}

{{- define "millrace.secretName" -}}
{{ .Values.region.secretName | default .Release.Name }}
{{- end }}

{{/* The variables for the queue and the stores of a region. */}}
{{- define "millrace.queueVariables" -}}
{{- $secret := include "millrace.secretName" . -}}
- { name: MILLRACE_RABBIT_USER, valueFrom: { secretKeyRef: { name: {{ $secret }}, key: rabbit-user } } }
- { name: MILLRACE_RABBIT_PASSWORD, valueFrom: { secretKeyRef: { name: {{ $secret }}, key: rabbit-password } } }
{{- end }}

{{- define "millrace.storeVariables" -}}
{{- $secret := include "millrace.secretName" . -}}
- { name: AWS_ACCESS_KEY_ID, valueFrom: { secretKeyRef: { name: {{ $secret }}, key: store-key, optional: true } } }
- { name: AWS_SECRET_ACCESS_KEY, valueFrom: { secretKeyRef: { name: {{ $secret }}, key: store-secret, optional: true } } }
{{- end }}

{{/* Without a CPU limit, a process would start a kernel for every processor of the node. */}}
{{- define "millrace.processorVariable" -}}
- { name: DOTNET_PROCESSOR_COUNT, valueFrom: { resourceFieldRef: { resource: requests.cpu } } }
{{- end }}

{{/*
The objects of one role. The argument has:
  root      the chart's context
  role      the command, which also names the objects
  values    the role's replicas, autoscaling, storage, resources and pod options; a role with storage is a StatefulSet
  spec      YAML with port, metricsPort, servesClients, graceSeconds, secrets (the keys to mount), args and env

A role that serves clients is probed only for its own state, because a shared dependency would remove all its pods from
the Service. The other roles receive no traffic, and their full check stops a rollout with wrong addresses.

A listener whose host is not an IP address accepts IPv4 and, if the node has it, IPv6. --metrics-urls needs a valid URL,
so it cannot have the usual "*".
*/}}
{{- define "millrace.workload" -}}
{{- $root := .root }}
{{- $spec := fromYaml .spec }}
{{- $name := printf "%s-%s" $root.Release.Name .role }}
{{- $options := include "millrace.options" (dict "root" $root "values" .values "spec" $spec "name" $name) | fromJson }}
{{- if and (hasKey .values "storage") (not .values.storage) }}{{ fail (printf "The storage of %s is empty. Set a size, such as 20Gi." .role) }}{{ end }}
{{- $kind := ternary "StatefulSet" "Deployment" (hasKey .values "storage") }}
{{- if and (eq $kind "StatefulSet") (gt (len $name) 52) }}{{ fail (printf "The name %s has more than 52 characters. Use a shorter release name." $name) }}{{ end -}}
apiVersion: apps/v1
kind: {{ $kind }}
metadata: { name: {{ $name }}, labels: { app: {{ $name }} } }
spec:
  {{- if not .values.replicasMax }}
  replicas: {{ ternary .values.replicas 1 (hasKey .values "replicas") }}
  {{- end }}
  {{- if .values.storage }}
  serviceName: {{ $name }}
  podManagementPolicy: Parallel
  {{- end }}
  selector: { matchLabels: { app: {{ $name }} } }
  template:
    metadata:
      labels: {{- toYaml $options.podLabels | nindent 8 }}
      annotations: {{- toYaml $options.podAnnotations | nindent 8 }}
    spec:
      # Allows in-flight work to finish before the pod is killed.
      terminationGracePeriodSeconds: {{ $spec.graceSeconds | default 60 }}
      {{- range $key := list "serviceAccountName" "priorityClassName" "nodeSelector" "affinity" "tolerations" }}
      {{- with get $options $key }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      {{- with $root.Values.image.pullSecrets }}
      imagePullSecrets: [{{ range . }}{ name: {{ if kindIs "map" . }}{{ quote .name }}{{ else }}{{ quote . }}{{ end }} }, {{ end }}]
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{ toJson $options.podSecurityContext }}
      topologySpreadConstraints:
        {{- range $options.topologySpreadConstraints }}
        - {{ toJson . }}
        {{- else }}
        - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: {{ $name }} } } }
        {{- end }}
      containers:
        - name: {{ .role }}
          image: {{ $root.Values.image.repository }}:{{ include "millrace.text" (.values.imageTag | default $root.Values.image.tag) }}
          imagePullPolicy: {{ $root.Values.image.pullPolicy }}
          args:
            - {{ .role }}
            - --urls=http://*:{{ $spec.port }}
            {{- with $spec.metricsPort }}
            - --metrics-urls=http://any:{{ . }}
            {{- end }}
            {{- range $spec.args }}
            - {{ . }}
            {{- end }}
            - --settings=/etc/millrace/settings.json
            - --log=json
          ports:
            - { name: http, containerPort: {{ $spec.port }} }
            {{- with $spec.metricsPort }}
            - { name: metrics, containerPort: {{ . }} }
            {{- end }}
          env: {{- include "millrace.variables" (concat $spec.env $options.extraEnv) | trim | nindent 12 }}
          {{- $sources := $options.extraEnvFrom }}
          {{- if include "millrace.isRegion" $root }}
          {{- $sources = prepend $sources (dict "configMapRef" (dict "name" (print $root.Release.Name "-addresses"))) }}
          {{- end }}
          {{- with $sources }}
          envFrom: {{ toJson . }}
          {{- end }}
          securityContext: {{ toJson $options.securityContext }}
          resources: {{ toJson .values.resources }}
          startupProbe: {{ toJson $options.startupProbe }}
          livenessProbe: { httpGet: { path: /health/live, port: {{ $spec.port }} }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: "/health/ready{{ if $spec.servesClients }}?scope=local{{ end }}", port: {{ $spec.port }} }, periodSeconds: 5, timeoutSeconds: 5 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: settings, mountPath: /etc/millrace }
            {{- if $spec.secrets }}
            - { name: secrets, mountPath: /run/secrets/millrace }
            {{- end }}
            {{- range $options.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        {{- if not .values.storage }}
        - { name: data, emptyDir: {} }
        {{- end }}
        - { name: tmp, emptyDir: {} }
        - { name: settings, configMap: { name: {{ $root.Release.Name }}-settings } }
        {{- with $spec.secrets }}
        - name: secrets
          secret:
            secretName: {{ include "millrace.secretName" $root }}
            defaultMode: 288
            items:
              {{- range . }}
              - { key: {{ . }}, path: {{ . }} }
              {{- end }}
        {{- end }}
        {{- range $options.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  {{- with .values.storage }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ . }} } }
        {{- with $options.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ $name }} }
spec: { clusterIP: None, selector: { app: {{ $name }} }, ports: [{ name: http, port: {{ $spec.port }} }] }
  {{- end }}
{{- if .values.replicas }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: {{ $name }} }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: {{ $name }} } }
  {{- if semverCompare ">=1.27.0-0" $root.Capabilities.KubeVersion.Version }}
  # Otherwise, an outage that makes all pods unready would prevent nodes from being drained.
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
{{- end }}
{{- if .values.replicasMax }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: {{ $name }} }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: {{ $kind }}, name: {{ $name }} }
  minReplicas: {{ .values.replicas }}
  maxReplicas: {{ max .values.replicas .values.replicasMax }}
  metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: {{ .values.utilization | default 70 }} } } }]
{{- end }}
{{- end }}

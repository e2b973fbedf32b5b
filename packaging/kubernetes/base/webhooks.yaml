apiVersion: apps/v1
kind: Deployment
metadata: { name: millrace-webhooks, labels: { app: millrace-webhooks } }
spec:
  replicas: 2
  selector: { matchLabels: { app: millrace-webhooks } }
  template:
    metadata:
      labels: { app: millrace-webhooks }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9200" }
    spec:
      # Allows in-flight work to finish before the pod is killed.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: millrace-webhooks } } }
      containers:
        - name: webhooks
          image: localhost/millrace:latest
          imagePullPolicy: IfNotPresent
          args:
            - webhooks
            - --urls=http://0.0.0.0:9200
            - --brokers=$(BROKERS)
            - --management=$(MANAGEMENT)
            - --feed-secret-file=/run/secrets/millrace/feed
            - --identity=/data/identity
            - --settings=/etc/millrace/settings.json
            - --log=json
          ports:
            - { name: health, containerPort: 9200 }
          env:
            - { name: MILLRACE_RABBIT_USER, valueFrom: { secretKeyRef: { name: millrace, key: rabbit-user } } }
            - { name: MILLRACE_RABBIT_PASSWORD, valueFrom: { secretKeyRef: { name: millrace, key: rabbit-password } } }
            - { name: AWS_ACCESS_KEY_ID, valueFrom: { secretKeyRef: { name: millrace, key: store-key, optional: true } } }
            - { name: AWS_SECRET_ACCESS_KEY, valueFrom: { secretKeyRef: { name: millrace, key: store-secret, optional: true } } }
          envFrom: [{ configMapRef: { name: millrace-addresses } }]
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          resources: { requests: { cpu: 250m, memory: 512Mi }, limits: { memory: 1Gi } }
          startupProbe: { httpGet: { path: /health/live, port: 9200 }, periodSeconds: 2, failureThreshold: 60 }
          livenessProbe: { httpGet: { path: /health/live, port: 9200 }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /health/ready, port: 9200 }, periodSeconds: 5, timeoutSeconds: 5 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: settings, mountPath: /etc/millrace }
            - { name: secrets, mountPath: /run/secrets/millrace }
      volumes:
        - { name: data, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - { name: settings, configMap: { name: millrace-settings } }
        - { name: secrets, secret: { secretName: millrace, defaultMode: 288, items: [{ key: feed, path: feed }] } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: millrace-webhooks }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: millrace-webhooks } } }

# Seals hourly usage. Run monthly billing manually: kubectl exec deploy/millrace-bill -- millrace bill --period 2026-11 …
apiVersion: apps/v1
kind: Deployment
metadata: { name: millrace-bill, labels: { app: millrace-bill } }
spec:
  replicas: 1
  selector: { matchLabels: { app: millrace-bill } }
  template:
    metadata:
      labels: { app: millrace-bill }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9400" }
    spec:
      # Allows in-flight work to finish before the pod is killed.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: millrace-bill } } }
      containers:
        - name: bill
          image: localhost/millrace:latest
          imagePullPolicy: IfNotPresent
          args:
            - bill
            - --urls=http://0.0.0.0:9400
            - --settings=/etc/millrace/settings.json
            - --log=json
          ports:
            - { name: http, containerPort: 9400 }
          env:
            - { name: AWS_ACCESS_KEY_ID, valueFrom: { secretKeyRef: { name: millrace, key: store-key, optional: true } } }
            - { name: AWS_SECRET_ACCESS_KEY, valueFrom: { secretKeyRef: { name: millrace, key: store-secret, optional: true } } }
            - { name: Billing__WorkFolder, value: /data/work }
            - { name: Management__Store__Postgres, valueFrom: { configMapKeyRef: { name: millrace-addresses, key: DATABASE } } }
            - { name: Management__Store__PasswordFile, value: /run/secrets/millrace/postgres-password }
            - { name: Management__Store__SealFile, value: /run/secrets/millrace/seal }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          resources: { requests: { cpu: 250m, memory: 512Mi }, limits: { memory: 1Gi } }
          startupProbe: { httpGet: { path: /health/live, port: 9400 }, periodSeconds: 2, failureThreshold: 60 }
          livenessProbe: { httpGet: { path: /health/live, port: 9400 }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /health/ready, port: 9400 }, periodSeconds: 5, timeoutSeconds: 5 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: settings, mountPath: /etc/millrace }
            - { name: secrets, mountPath: /run/secrets/millrace }
      volumes:
        - { name: data, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - { name: settings, configMap: { name: millrace-settings } }
        - { name: secrets, secret: { secretName: millrace, defaultMode: 288, items: [{ key: postgres-password, path: postgres-password }, { key: seal, path: seal }] } }

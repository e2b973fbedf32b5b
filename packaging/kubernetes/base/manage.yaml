# All replicas share one seal (encryption key). Generate it once with `openssl rand -hex 32`, and back it up separately
# from the database.
apiVersion: apps/v1
kind: Deployment
metadata: { name: millrace-manage, labels: { app: millrace-manage } }
spec:
  replicas: 2
  selector: { matchLabels: { app: millrace-manage } }
  template:
    metadata:
      labels: { app: millrace-manage }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9301" }
    spec:
      # Allows in-flight work to finish before the pod is killed.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: millrace-manage } } }
      containers:
        - name: manage
          image: localhost/millrace:latest
          imagePullPolicy: IfNotPresent
          args:
            - manage
            - --urls=http://0.0.0.0:9300
            - --metrics-urls=http://0.0.0.0:9301
            - --database=$(DATABASE)
            - --password-file=/run/secrets/millrace/postgres-password
            - --seal-file=/run/secrets/millrace/seal
            - --secret-file=/run/secrets/millrace/feed
            - --log=json
          ports:
            - { name: http, containerPort: 9300 }
            - { name: metrics, containerPort: 9301 }
          env:
            # The token that management generates at its first startup cannot be saved to the read-only secret volume.
            - { name: Management__Callers__OwnerFile, value: /run/secrets/millrace/owner-token }
          envFrom: [{ configMapRef: { name: millrace-addresses } }]
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          resources: { requests: { cpu: 250m, memory: 512Mi }, limits: { memory: 1Gi } }
          startupProbe: { httpGet: { path: /health/live, port: 9300 }, periodSeconds: 2, failureThreshold: 60 }
          livenessProbe: { httpGet: { path: /health/live, port: 9300 }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /health/ready, port: 9300 }, periodSeconds: 5, timeoutSeconds: 5 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: secrets, mountPath: /run/secrets/millrace }
      volumes:
        - { name: data, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
        - name: secrets
          secret:
            secretName: millrace
            defaultMode: 288
            items:
              - { key: feed, path: feed }
              - { key: owner-token, path: owner-token }
              - { key: postgres-password, path: postgres-password }
              - { key: seal, path: seal }
---
apiVersion: v1
kind: Service
metadata: { name: millrace-manage }
spec: { selector: { app: millrace-manage }, ports: [{ name: http, port: 9300 }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: millrace-manage }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: millrace-manage } } }

# Workers autoscale on CPU utilization. If you use KEDA, millrace_queue_oldest_age_seconds is a better signal.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: millrace-worker, labels: { app: millrace-worker } }
spec:
  replicas: 2
  serviceName: millrace-worker
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: millrace-worker } }
  template:
    metadata:
      labels: { app: millrace-worker }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9100" }
    spec:
      # Allows in-flight work to finish before the pod is killed.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: millrace-worker } } }
      containers:
        - name: worker
          image: localhost/millrace:latest
          imagePullPolicy: IfNotPresent
          args:
            - worker
            - --urls=http://0.0.0.0:9100
            - --brokers=$(BROKERS)
            - --secret-file=/run/secrets/millrace/region
            - --settings=/etc/millrace/settings.json
            - --log=json
          ports:
            - { name: health, containerPort: 9100 }
          env:
            - { name: MILLRACE_RABBIT_USER, valueFrom: { secretKeyRef: { name: millrace, key: rabbit-user } } }
            - { name: MILLRACE_RABBIT_PASSWORD, valueFrom: { secretKeyRef: { name: millrace, key: rabbit-password } } }
            - { name: AWS_ACCESS_KEY_ID, valueFrom: { secretKeyRef: { name: millrace, key: store-key, optional: true } } }
            - { name: AWS_SECRET_ACCESS_KEY, valueFrom: { secretKeyRef: { name: millrace, key: store-secret, optional: true } } }
          envFrom: [{ configMapRef: { name: millrace-addresses } }]
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          resources: { requests: { cpu: "2", memory: 4Gi }, limits: { memory: 8Gi } }
          startupProbe: { httpGet: { path: /health/live, port: 9100 }, periodSeconds: 2, failureThreshold: 60 }
          livenessProbe: { httpGet: { path: /health/live, port: 9100 }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /health/ready, port: 9100 }, periodSeconds: 5, timeoutSeconds: 5 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: settings, mountPath: /etc/millrace }
            - { name: secrets, mountPath: /run/secrets/millrace }
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: settings, configMap: { name: millrace-settings } }
        # Workers must not have the other keys, which grant access to tenants' secrets.
        - { name: secrets, secret: { secretName: millrace, defaultMode: 288, items: [{ key: region, path: region }] } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: millrace-worker }
spec: { clusterIP: None, selector: { app: millrace-worker }, ports: [{ name: health, port: 9100 }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: millrace-worker }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: millrace-worker } } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: millrace-worker }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: StatefulSet, name: millrace-worker }
  minReplicas: 2
  maxReplicas: 50
  metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 80 } } }]

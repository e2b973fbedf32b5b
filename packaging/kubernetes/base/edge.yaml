# Each edge has a persistent volume for its image cache and for usage records that have not been shipped yet.
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: millrace-edge, labels: { app: millrace-edge } }
spec:
  replicas: 2
  serviceName: millrace-edge
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: millrace-edge } }
  template:
    metadata:
      labels: { app: millrace-edge }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "9001" }
    spec:
      # Allows in-flight work to finish before the pod is killed.
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: { type: RuntimeDefault } }
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: millrace-edge } } }
      containers:
        - name: edge
          image: localhost/millrace:latest
          imagePullPolicy: IfNotPresent
          args:
            - edge
            - --urls=http://0.0.0.0:8080
            - --internal-urls=http://0.0.0.0:9000
            - --metrics-urls=http://0.0.0.0:9001
            - --advertise=http://$(POD_IP):9000
            - --brokers=$(BROKERS)
            - --management=$(MANAGEMENT)
            - --secret-file=/run/secrets/millrace/region
            - --feed-secret-file=/run/secrets/millrace/feed
            - --identity=/data/identity
            - --settings=/etc/millrace/settings.json
            - --log=json
          ports:
            - { name: http, containerPort: 8080 }
            - { name: internal, containerPort: 9000 }
            - { name: metrics, containerPort: 9001 }
          env:
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: MILLRACE_RABBIT_USER, valueFrom: { secretKeyRef: { name: millrace, key: rabbit-user } } }
            - { name: MILLRACE_RABBIT_PASSWORD, valueFrom: { secretKeyRef: { name: millrace, key: rabbit-password } } }
            - { name: AWS_ACCESS_KEY_ID, valueFrom: { secretKeyRef: { name: millrace, key: store-key, optional: true } } }
            - { name: AWS_SECRET_ACCESS_KEY, valueFrom: { secretKeyRef: { name: millrace, key: store-secret, optional: true } } }
          envFrom: [{ configMapRef: { name: millrace-addresses } }]
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          resources: { requests: { cpu: "1", memory: 1Gi }, limits: { memory: 2Gi } }
          startupProbe: { httpGet: { path: /health/live, port: 8080 }, periodSeconds: 2, failureThreshold: 60 }
          livenessProbe: { httpGet: { path: /health/live, port: 8080 }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /health/ready, port: 8080 }, periodSeconds: 5, timeoutSeconds: 5 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            - { name: settings, mountPath: /etc/millrace }
            - { name: secrets, mountPath: /run/secrets/millrace }
      volumes:
        - { name: tmp, emptyDir: {} }
        - { name: settings, configMap: { name: millrace-settings } }
        - { name: secrets, secret: { secretName: millrace, defaultMode: 288, items: [{ key: region, path: region }, { key: feed, path: feed }] } }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: millrace-edge }
spec: { clusterIP: None, selector: { app: millrace-edge }, ports: [{ name: http, port: 8080 }] }
---
apiVersion: v1
kind: Service
metadata: { name: millrace }
spec: { selector: { app: millrace-edge }, ports: [{ name: http, port: 80, targetPort: 8080 }] }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: millrace-edge }
spec: { maxUnavailable: 1, selector: { matchLabels: { app: millrace-edge } } }
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: millrace-edge }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: StatefulSet, name: millrace-edge }
  minReplicas: 2
  maxReplicas: 20
  metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 70 } } }]

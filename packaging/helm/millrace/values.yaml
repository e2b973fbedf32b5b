# docs/operate/compose-and-kubernetes.md explains these values.

# "single" runs one server with embedded stores. "region" runs each role separately, and needs external services.
mode: single

image:
  # The name under which you pushed the image. This default works only on nodes that have the image.
  repository: localhost/millrace
  tag: latest
  pullPolicy: IfNotPresent
  pullSecrets: []

# The values from here to storageClass apply to all pods. You can also set them for one role, such as region.worker:
# its lists are appended, its maps are merged, and its strings take precedence. A role can also have its own imageTag.

# A service account, for example one that has an IAM role.
serviceAccountName: ""
# Entries for env, envFrom, volumes and volumeMounts. An entry of extraEnv replaces the chart's variable of that name.
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
podAnnotations: {}
podLabels: {}
nodeSelector: {}
affinity: {}
tolerations: []
# Default: each role is spread over the zones, if possible.
topologySpreadConstraints: []
priorityClassName: ""
# Changes to the security contexts of the pod and the container, which meet the "restricted" standard.
podSecurityContext: {}
securityContext: {}
# Changes to the startup probe, which allows 120 seconds: { periodSeconds: 2, failureThreshold: 60 }.
startupProbe: {}
# Default: the cluster's default class. Kubernetes does not allow a change after the installation.
storageClass: ""

# Omits the user, group and fsGroup 10001, for a platform that assigns them, such as OpenShift.
platformAssignsUser: false

# The settings of all roles (docs/reference/settings.md).
settings:
  # The addresses or networks of your ingress controller's pods, whose forwarding headers are accepted. Required with a
  # host name under "ingress".
  Proxies: { Trusted: [] }

# Restarts the pods when the settings or the addresses change.
restartOnChange: true

# The Service of the image API.
service:
  # Default: ClusterIP.
  type: ""
  annotations: {}

ingress:
  # The host name of the image API. Without one, there is no Ingress.
  host: ""
  # In a region, the host name of the console and /v1/account. The rest of the management API stays private.
  accountHost: ""
  # The namespace of the ingress controller or the Gateway's proxies, which the network policy then admits to management.
  controllerNamespace: ingress-nginx
  className: ""
  # These are merged with the chart's annotations, which make ingress-nginx stream uploads of any size.
  annotations: {}
  # The Secret with a certificate for both host names.
  tlsSecret: ""

httpRoute:
  # With a Gateway, such as [{ name: public, namespace: gateways }], HTTPRoutes for the hosts above replace the Ingress.
  parentRefs: []
  annotations: {}
  # The time limit for a whole request. 0s means none, because a slow upload can take many minutes and the edges end
  # stalled ones. Set it to "" if your Gateway does not support timeouts.
  timeout: 0s

single:
  storage: 20Gi
  resources: { requests: { cpu: "2", memory: 2Gi }, limits: { memory: 6Gi } }

region:
  # The Secret with the region's credentials. Default: the name of the release.
  secretName: ""
  # List every RabbitMQ node, because failover needs a connection to each. The default suits only a single node.
  #   brokers: [amqp://rabbitmq-server-0.rabbitmq-nodes:5672, amqp://rabbitmq-server-1.rabbitmq-nodes:5672, ...]
  brokers: amqp://rabbitmq:5672
  database: Host=postgres;Database=millrace;Username=millrace
  # Further settings of a region. On AWS, set each Endpoint to null, and set each Region.
  settings:
    Storage: { S3: { Endpoint: "http://store:9000", Bucket: millrace } }
    Ledger: { Dynamo: { Endpoint: "http://ledger:8000", Region: us-east-1, Table: millrace-usage } }
    Pictures: { Cache: { Folder: /data/pictures, SharedKeep: "7.00:00:00" } }
    Metering: { Folder: /data/usage, Region: eu-1 }
  # A role with replicasMax is scaled between the two numbers, to a target utilization in percent of its CPU request.
  edge:
    replicas: 2
    replicasMax: 20
    utilization: 70
    storage: 10Gi
    resources: { requests: { cpu: "1", memory: 1Gi }, limits: { memory: 2Gi } }
  # A worker runs one kernel per requested CPU, plus one. With KEDA, millrace_queue_oldest_age_seconds is a better signal.
  worker:
    replicas: 2
    replicasMax: 50
    utilization: 80
    storage: 10Gi
    resources: { requests: { cpu: "2", memory: 4Gi }, limits: { memory: 8Gi } }
  webhooks:
    replicas: 2
    resources: { requests: { cpu: 250m, memory: 512Mi }, limits: { memory: 1Gi } }
  manage:
    replicas: 2
    resources: { requests: { cpu: 250m, memory: 512Mi }, limits: { memory: 1Gi } }
  bill:
    resources: { requests: { cpu: 250m, memory: 512Mi }, limits: { memory: 1Gi } }

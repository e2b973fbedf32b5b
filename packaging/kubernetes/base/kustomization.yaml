# Deploys a region's edges, workers, webhook senders, management and billing. Provide RabbitMQ, PostgreSQL, the object
# store and the usage ledger separately. Set their addresses below and in settings.json.
# docs/operate/compose-and-kubernetes.md explains how to create the secret `millrace` and the first tenant.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [region.yaml]
configMapGenerator:
  - name: millrace-settings
    files: [settings.json]
  - name: millrace-addresses
    literals:
      # For a RabbitMQ cluster, list every node, separated by semicolons. Failover needs a connection to each.
      - BROKERS=amqp://rabbitmq:5672
      - MANAGEMENT=http://millrace-manage:9300
      - DATABASE=Host=postgres;Database=millrace;Username=millrace

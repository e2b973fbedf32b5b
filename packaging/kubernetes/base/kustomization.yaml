# Deploys a region's edges, workers, webhook senders, management and billing. Provide RabbitMQ, PostgreSQL, the object
# store and the usage ledger separately. Set their addresses below and in settings.json, and put their credentials in
# the secret `millrace`:
#   kubectl create secret generic millrace --from-literal=region=$(openssl rand -hex 32) --from-literal=feed=$(openssl rand -hex 32) \
#     --from-literal=seal=$(openssl rand -hex 32) --from-literal=rabbit-user=… \
#     --from-literal=rabbit-password=… --from-literal=postgres-password=… --from-literal=store-key=… --from-literal=store-secret=…
#   kubectl apply -k packaging/kubernetes/overlays/small
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [edge.yaml, worker.yaml, webhooks.yaml, manage.yaml, bill.yaml, network.yaml]
configMapGenerator:
  - name: millrace-settings
    files: [settings.json]
  - name: millrace-addresses
    literals:
      - BROKERS=amqp://rabbitmq:5672
      - MANAGEMENT=http://millrace-manage:9300
      - DATABASE=Host=postgres;Database=millrace;Username=millrace

# Prometheus configuration for packaging/container/region.yaml. For other deployments, list your own targets or use
# service discovery.
global: { scrape_interval: 15s, evaluation_interval: 15s }
rule_files: [alerts.yml]
scrape_configs:
  - job_name: millrace
    static_configs:
      - targets: ["edge-1:8080", "edge-2:8080"]
        labels: { role: edge }
      - targets: ["worker-1:9100", "worker-2:9100"]
        labels: { role: worker }
      - targets: ["webhooks:9200"]
        labels: { role: webhooks }
      - targets: ["manage:9300"]
        labels: { role: manage }
      - targets: ["bill:9400"]
        labels: { role: bill }

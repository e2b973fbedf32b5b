# Prometheus alert rules for Millrace. docs/operate/runbook.md has a section for each alert.
# To test the rules, run: promtool test rules alerts.test.yml
groups:
  - name: millrace
    rules:
      - alert: MillraceMemberAway
        expr: up{job="millrace"} == 0
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.role }} {{ $labels.instance }} cannot be scraped" }
      - alert: MillraceNoWorkers
        expr: max(millrace_dispatch_workers) == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "No worker is connected to any edge, so all conversions fail" }
      - alert: MillraceServerErrors
        expr: |
          sum(rate(http_server_request_duration_seconds_count{http_response_status_code=~"5..", http_route!~"/(health|internal).*"}[5m]))
            / sum(rate(http_server_request_duration_seconds_count{http_route!~"/(health|internal).*"}[5m])) > 0.01
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $value | humanizePercentage }} of requests fail with a 5xx status" }
      - alert: MillraceSlow
        expr: |
          histogram_quantile(0.99, sum by (le) (rate(millrace_edge_queue_wait_seconds_bucket[5m]))) > 2
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "The 99th percentile of queue wait time is {{ $value | humanizeDuration }}" }
      - alert: MillraceJobsWait
        expr: max by (lane) (millrace_queue_oldest_age_seconds{lane=~"bulk|webhook"}) > 900
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "The oldest item in the {{ $labels.lane }} queue has been waiting for {{ $value | humanizeDuration }}" }
      - alert: MillraceKernelsDie
        expr: sum by (instance) (increase(millrace_worker_kernel_deaths_total{cause!="retired"}[10m])) > 10
        labels: { severity: warning }
        annotations: { summary: "{{ $value | humanize }} kernels on {{ $labels.instance }} exited unexpectedly in the last 10 minutes" }
      - alert: MillraceImagesHeld
        expr: sum(increase(millrace_dispatch_held_total[10m])) > 0
        labels: { severity: warning }
        annotations: { summary: "Requests fail because their images are on hold after repeated losses of workers or kernels" }
      - alert: MillraceImagesQuarantined
        expr: sum(increase(millrace_dispatch_quarantined_total[10m])) > 0
        labels: { severity: warning }
        annotations: { summary: "Requests are rejected because their images crashed a kernel and are quarantined" }
      - alert: MillraceUsageNotShipped
        expr: max by (instance) (millrace_metering_unshipped_age_seconds) > 3600
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has been unable to upload usage records for {{ $value | humanizeDuration }}" }
      - alert: MillraceUsageLost
        expr: sum by (instance) (increase(millrace_metering_lost_total[1h])) > 0
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} has lost usage records" }
      - alert: MillraceUsageNotSealed
        expr: max(millrace_billing_unsealed_age_seconds) > 7200
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "Sealing of hourly usage is overdue by {{ $value | humanizeDuration }}, which blocks the month's invoices" }
      - alert: MillraceIdentityOld
        expr: max by (instance) (millrace_identity_age_seconds) > 120
        for: 1m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has not reached management for {{ $value | humanizeDuration }}, so newly revoked keys still work" }
      - alert: MillracePoisonLedgerBehind
        expr: sum(millrace_queue_rabbit_poison_behind) > 0
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} processes cannot read the poison ledger and have not repaired it automatically; check the RabbitMQ nodes" }
      - alert: MillraceDiskFull
        expr: sum by (instance) (increase(millrace_metering_failures_total{act!~"ledger|raw"}[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} cannot write its usage journal and will soon reject work" }

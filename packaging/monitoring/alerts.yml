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
      - alert: MillraceNoMetrics
        expr: absent(up{job="millrace"})
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "Prometheus has no target with the job name millrace, so it may miss every other alert" }
      # A worker connects to an edge only for a conversion, so an idle region has consumers but no connections.
      - alert: MillraceNoWorkers
        expr: |
          max(millrace_queue_consumers{lane="interactive"}) == 0
            or (max(millrace_dispatch_workers) == 0 and sum(rate(millrace_queue_enqueued_total{lane="interactive"}[1m])) > 0)
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "No worker takes work, so conversions fail and jobs wait" }
      - alert: MillraceProcessRejected
        expr: max by (instance, by) (millrace_process_rejected) > 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} is rejected by the region's {{ $labels.by }}" }
      - alert: MillraceStoreMismatch
        expr: max by (instance) (millrace_store_mismatch) > 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} has another object store than the region, so it takes no jobs" }
      # The numbers differ during a rollout that changes them.
      - alert: MillraceCellsMismatch
        expr: max(millrace_queue_cells_mismatch) > 0
        for: 30m
        labels: { severity: warning }
        annotations: { summary: "The region's processes have different numbers of queue cells" }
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
      - alert: MillraceQueueUnreadable
        expr: min(millrace_queue_cells_unreadable) > 0
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} queue cells do not respond, so their backlog is unknown" }
      - alert: MillraceBrokerAlarm
        expr: max by (resource) (millrace_queue_rabbit_alarm) > 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "RabbitMQ has a {{ $labels.resource }} alarm and accepts no work" }
      - alert: MillraceCertificateExpires
        expr: min by (instance, setting) (millrace_certificate_remaining_seconds) < 30 * 86400
        labels: { severity: warning }
        annotations: { summary: "A certificate in {{ $labels.setting }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}" }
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
      # A new process can lose records before its first scrape, which increase() does not count.
      - alert: MillraceUsageLost
        expr: |
          sum by (instance) (increase(millrace_metering_lost_total[1h])) > 0
            or sum by (instance) (millrace_metering_lost_total unless millrace_metering_lost_total offset 1h) > 0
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
      # Causes that have their own alert are excluded.
      - alert: MillracePoisonLedgerBehind
        expr: |
          sum(millrace_queue_rabbit_poison_behind unless on (instance) millrace_process_rejected{by="broker"} > 0) > 0
            unless on () millrace_queue_rabbit_alarm > 0
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} processes cannot read the poison ledger and have not repaired it automatically; check the RabbitMQ nodes" }
      - alert: MillraceDiskFull
        expr: sum by (instance) (increase(millrace_metering_failures_total{act!~"ledger|raw"}[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} cannot write its usage journal and will soon reject work" }

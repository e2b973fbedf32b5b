# What to be woken for. Each alert's name is a heading of docs/runbook.md, which says what to look at and what to do.
# alerts.test.yml shows each of them come and stay away: promtool test rules alerts.test.yml
groups:
  - name: millrace
    rules:
      - alert: MillraceMemberAway
        expr: up{job="millrace"} == 0
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.role }} {{ $labels.instance }} does not answer" }
      - alert: MillraceNoWorkers
        expr: max(millrace_dispatch_workers) == 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "No edge knows of a worker: every conversion is refused" }
      - alert: MillraceServerErrors
        expr: |
          sum(rate(http_server_request_duration_seconds_count{http_response_status_code=~"5..", http_route!~"/(health|internal).*"}[5m]))
            / sum(rate(http_server_request_duration_seconds_count{http_route!~"/(health|internal).*"}[5m])) > 0.01
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $value | humanizePercentage }} of all requests are refused or fail" }
      - alert: MillraceSlow
        expr: |
          histogram_quantile(0.99, sum by (le) (rate(millrace_edge_queue_wait_seconds_bucket[5m]))) > 2
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "One image in a hundred waits {{ $value | humanizeDuration }} for a worker" }
      - alert: MillraceJobsWait
        expr: max by (lane) (millrace_queue_oldest_age_seconds{lane=~"bulk|webhook"}) > 900
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "The oldest ticket of lane {{ $labels.lane }} waits since {{ $value | humanizeDuration }}" }
      - alert: MillraceKernelsDie
        expr: sum by (instance) (increase(millrace_worker_kernel_deaths_total{cause!="retired"}[10m])) > 10
        labels: { severity: warning }
        annotations: { summary: "{{ $value | humanize }} kernels of {{ $labels.instance }} died within ten minutes" }
      - alert: MillraceUsageNotShipped
        expr: max by (instance) (millrace_metering_unshipped_age_seconds) > 3600
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has usage that no store has taken for {{ $value | humanizeDuration }}" }
      - alert: MillraceUsageLost
        expr: sum by (instance) (increase(millrace_metering_lost_total[1h])) > 0
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} has lost records of usage" }
      - alert: MillraceUsageNotSealed
        expr: max(millrace_billing_unsealed_age_seconds) > 7200
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "An hour of usage could have been sealed {{ $value | humanizeDuration }} ago and is not: its month cannot be billed" }
      - alert: MillraceIdentityOld
        expr: max by (instance) (millrace_identity_age_seconds) > 120
        for: 1m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has heard nothing of management for {{ $value | humanizeDuration }}: revoked keys still work" }
      - alert: MillracePoisonLedgerBehind
        expr: sum(millrace_queue_rabbit_poison_behind) > 0
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "{{ $value }} members cannot read the poison ledger: each has to find poison images by itself" }
      - alert: MillraceDiskFull
        expr: sum by (instance) (increase(millrace_metering_failures_total{act!~"ledger|raw"}[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} cannot write its journal of usage, and will refuse work" }

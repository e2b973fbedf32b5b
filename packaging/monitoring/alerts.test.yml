# Tests that each alert fires only when it should. Run: promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  # No alert fires during a normal hour, with routine kernel replacement, failed health checks, a 0.1% error rate and
  # occasional failed uploads.
  - interval: 1m
    input_series:
      - { series: 'up{job="millrace", role="edge", instance="edge-1"}', values: "1x60" }
      - { series: 'millrace_dispatch_workers{instance="edge-1"}', values: "2x60" }
      - { series: 'http_server_request_duration_seconds_count{http_response_status_code="200", http_route="/v1/jobs"}', values: "0+9990x60" }
      - { series: 'http_server_request_duration_seconds_count{http_response_status_code="503", http_route="/v1/jobs"}', values: "0+10x60" }
      - { series: 'http_server_request_duration_seconds_count{http_response_status_code="503", http_route="/health/ready"}', values: "0+900x60" }
      - { series: 'http_server_request_duration_seconds_count{http_response_status_code="503", http_route="/internal/v1/lease"}', values: "0+900x60" }
      - { series: 'millrace_edge_queue_wait_seconds_bucket{le="0.5"}', values: "0+100x60" }
      - { series: 'millrace_edge_queue_wait_seconds_bucket{le="+Inf"}', values: "0+100x60" }
      - { series: 'millrace_queue_oldest_age_seconds{lane="bulk"}', values: "30x60" }
      - { series: 'millrace_worker_kernel_deaths_total{cause="retired", instance="worker-1"}', values: "0+6x60" }
      - { series: 'millrace_worker_kernel_deaths_total{cause="signal", instance="worker-1"}', values: "0x30 1x30" }
      - { series: 'millrace_metering_unshipped_age_seconds{instance="edge-1", store="raw"}', values: "300x60" }
      - { series: 'millrace_metering_lost_total{instance="edge-1"}', values: "0x60" }
      - { series: 'millrace_metering_failures_total{instance="edge-1", act="flush"}', values: "0x60" }
      - { series: 'millrace_metering_failures_total{instance="edge-1", act="raw"}', values: "0+1x60" }
      - { series: 'millrace_billing_unsealed_age_seconds{instance="bill"}', values: "300x60" }
      - { series: 'millrace_identity_age_seconds{instance="edge-1"}', values: "2x60" }
    promql_expr_test:
      - { expr: 'count(ALERTS) or vector(0)', eval_time: 30m, exp_samples: [{ labels: "{}", value: 0 }] }
      - { expr: 'count(ALERTS) or vector(0)', eval_time: 60m, exp_samples: [{ labels: "{}", value: 0 }] }

  - interval: 1m
    input_series:
      - { series: 'up{job="millrace", role="worker", instance="worker-1"}', values: "1x10 0x10 1x10" }
    alert_rule_test:
      - { alertname: MillraceMemberAway, eval_time: 11m }
      - alertname: MillraceMemberAway
        eval_time: 14m
        exp_alerts:
          - exp_labels: { severity: warning, job: millrace, role: worker, instance: worker-1 }
            exp_annotations: { summary: "worker worker-1 cannot be scraped" }
      - { alertname: MillraceMemberAway, eval_time: 22m }

  - interval: 1m
    input_series:
      - { series: 'up{job="other", instance="edge-1"}', values: "1x10" }
    alert_rule_test:
      - alertname: MillraceNoMetrics
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, job: millrace }
            exp_annotations: { summary: "Prometheus has no target with the job name millrace, so it may miss every other alert" }

  # An idle region has no connected workers. The alert fires only while the queue has no consumers.
  - interval: 1m
    input_series:
      - { series: 'millrace_dispatch_workers{instance="edge-1"}', values: "0x30" }
      - { series: 'millrace_queue_enqueued_total{instance="edge-1", lane="interactive"}', values: "7x30" }
      - { series: 'millrace_queue_consumers{instance="edge-1", lane="interactive"}', values: "2x10 0x10 1x10" }
      - { series: 'millrace_queue_consumers{instance="edge-1", lane="webhook"}', values: "0x30" }
    alert_rule_test:
      - { alertname: MillraceNoWorkers, eval_time: 10m }
      - alertname: MillraceNoWorkers
        eval_time: 13m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "No worker takes work, so conversions fail and jobs wait" }
      - { alertname: MillraceNoWorkers, eval_time: 22m }

  # Workers consume the conversions, but for ten minutes they reach no edge.
  - interval: 15s
    input_series:
      - { series: 'millrace_dispatch_workers{instance="edge-1"}', values: "0x120" }
      - { series: 'millrace_dispatch_workers{instance="edge-2"}', values: "1x40 0x40 1x40" }
      - { series: 'millrace_queue_enqueued_total{instance="edge-1", lane="interactive"}', values: "0+5x120" }
      - { series: 'millrace_queue_consumers{instance="edge-1", lane="interactive"}', values: "2x120" }
    alert_rule_test:
      - { alertname: MillraceNoWorkers, eval_time: 10m }
      - alertname: MillraceNoWorkers
        eval_time: 13m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "No worker takes work, so conversions fail and jobs wait" }
      - { alertname: MillraceNoWorkers, eval_time: 22m }

  # A process that the broker rejects cannot read the poison ledger either, but raises only one alert.
  - interval: 1m
    input_series:
      - { series: 'millrace_process_rejected{instance="edge-1", by="store"}', values: "0x30" }
      - { series: 'millrace_process_rejected{instance="edge-1", by="broker"}', values: "0x10 1x10 0x10" }
      - { series: 'millrace_queue_rabbit_poison_behind{instance="edge-1"}', values: "0x10 1x20" }
    alert_rule_test:
      - { alertname: MillraceProcessRejected, eval_time: 10m }
      - alertname: MillraceProcessRejected
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical, instance: edge-1, by: broker }
            exp_annotations: { summary: "edge-1 is rejected by the region's broker" }
      - { alertname: MillracePoisonLedgerBehind, eval_time: 15m }
      - { alertname: MillraceProcessRejected, eval_time: 23m }
      - alertname: MillracePoisonLedgerBehind
        eval_time: 26m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "1 processes cannot read the poison ledger and have not repaired it automatically; check the RabbitMQ nodes" }

  - interval: 1m
    input_series:
      - { series: 'millrace_store_mismatch{instance="worker-1"}', values: "0x10 1x30" }
      - { series: 'millrace_store_mismatch{instance="worker-2"}', values: "0x40" }
      - { series: 'millrace_queue_cells_mismatch{instance="worker-1"}', values: "1x40" }
    alert_rule_test:
      - { alertname: MillraceStoreMismatch, eval_time: 10m }
      - alertname: MillraceStoreMismatch
        eval_time: 13m
        exp_alerts:
          - exp_labels: { severity: critical, instance: worker-1 }
            exp_annotations: { summary: "worker-1 has another object store than the region, so it takes no jobs" }
      - { alertname: MillraceCellsMismatch, eval_time: 20m }
      - alertname: MillraceCellsMismatch
        eval_time: 35m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "The region's processes have different numbers of queue cells" }

  # The alert does not fire while one process can read every cell.
  - interval: 1m
    input_series:
      - { series: 'millrace_queue_cells_unreadable{instance="edge-1"}', values: "4x20" }
      - { series: 'millrace_queue_cells_unreadable{instance="edge-2"}', values: "0x10 2x10" }
    alert_rule_test:
      - { alertname: MillraceQueueUnreadable, eval_time: 10m }
      - alertname: MillraceQueueUnreadable
        eval_time: 14m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "2 queue cells do not respond, so their backlog is unknown" }

  # An alarm also blocks the poison ledger, but raises only one alert.
  - interval: 1m
    input_series:
      - { series: 'millrace_queue_rabbit_alarm{instance="edge-1", resource="memory"}', values: "0x30" }
      - { series: 'millrace_queue_rabbit_alarm{instance="edge-1", resource="disk"}', values: "0x10 1x10 0x10" }
      - { series: 'millrace_queue_rabbit_poison_behind{instance="edge-1"}', values: "0x10 1x10 0x10" }
    alert_rule_test:
      - { alertname: MillraceBrokerAlarm, eval_time: 10m }
      - alertname: MillraceBrokerAlarm
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical, resource: disk }
            exp_annotations: { summary: "RabbitMQ has a disk alarm and accepts no work" }
      - { alertname: MillracePoisonLedgerBehind, eval_time: 15m }
      - { alertname: MillraceBrokerAlarm, eval_time: 23m }

  - interval: 1m
    input_series:
      - { series: 'millrace_certificate_remaining_seconds{instance="edge-1", setting="Edge:Internal:Certificate"}', values: "2592600-60x20" }
    alert_rule_test:
      - { alertname: MillraceCertificateExpires, eval_time: 9m }
      - alertname: MillraceCertificateExpires
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, instance: edge-1, setting: "Edge:Internal:Certificate" }
            exp_annotations: { summary: "A certificate in Edge:Internal:Certificate on edge-1 expires in 29d 23h 59m 0s" }

  - interval: 1m
    input_series:
      - { series: 'http_server_request_duration_seconds_count{http_response_status_code="200"}', values: "0+95x60" }
      - { series: 'http_server_request_duration_seconds_count{http_response_status_code="503"}', values: "0x20 0+5x40" }
    alert_rule_test:
      - { alertname: MillraceServerErrors, eval_time: 20m }
      - alertname: MillraceServerErrors
        eval_time: 40m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "5% of requests fail with a 5xx status" }

  - interval: 1m
    input_series:
      - { series: 'millrace_edge_queue_wait_seconds_bucket{le="1"}', values: "0+100x20 2000x40" }
      - { series: 'millrace_edge_queue_wait_seconds_bucket{le="5"}', values: "0+100x60" }
      - { series: 'millrace_edge_queue_wait_seconds_bucket{le="+Inf"}', values: "0+100x60" }
    alert_rule_test:
      - { alertname: MillraceSlow, eval_time: 20m }
      - alertname: MillraceSlow
        eval_time: 50m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "The 99th percentile of queue wait time is 4.96s" }

  # The interactive lane is ignored here because MillraceSlow covers it.
  - interval: 1m
    input_series:
      - { series: 'millrace_queue_oldest_age_seconds{lane="bulk", instance="edge-1"}', values: "0+60x40" }
      - { series: 'millrace_queue_oldest_age_seconds{lane="interactive", instance="edge-1"}', values: "0+60x40" }
    alert_rule_test:
      - { alertname: MillraceJobsWait, eval_time: 15m }
      - alertname: MillraceJobsWait
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, lane: bulk }
            exp_annotations: { summary: "The oldest item in the bulk queue has been waiting for 30m 0s" }

  - interval: 1m
    input_series:
      - { series: 'millrace_worker_kernel_deaths_total{cause="signal", instance="worker-1"}', values: "0x20 0+2x10 20x30" }
    alert_rule_test:
      - { alertname: MillraceKernelsDie, eval_time: 20m }
      - alertname: MillraceKernelsDie
        eval_time: 31m
        exp_alerts:
          - exp_labels: { severity: warning, instance: worker-1 }
            exp_annotations: { summary: "20 kernels on worker-1 exited unexpectedly in the last 10 minutes" }
      - { alertname: MillraceKernelsDie, eval_time: 50m }

  - interval: 1m
    input_series:
      - { series: 'millrace_metering_unshipped_age_seconds{instance="edge-1", store="ledger"}', values: "0+60x120" }
    alert_rule_test:
      - { alertname: MillraceUsageNotShipped, eval_time: 60m }
      - alertname: MillraceUsageNotShipped
        eval_time: 90m
        exp_alerts:
          - exp_labels: { severity: warning, instance: edge-1 }
            exp_annotations: { summary: "edge-1 has been unable to upload usage records for 1h 30m 0s" }

  - interval: 1m
    input_series:
      - { series: 'millrace_metering_lost_total{instance="edge-1"}', values: "0x10 3x10" }
    alert_rule_test:
      - { alertname: MillraceUsageLost, eval_time: 10m }
      - alertname: MillraceUsageLost
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: critical, instance: edge-1 }
            exp_annotations: { summary: "edge-1 has lost usage records" }

  # The loss precedes the first scrape.
  - interval: 1m
    input_series:
      - { series: 'millrace_metering_lost_total{instance="edge-1"}', values: "3x70" }
    alert_rule_test:
      - alertname: MillraceUsageLost
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, instance: edge-1 }
            exp_annotations: { summary: "edge-1 has lost usage records" }
      - { alertname: MillraceUsageLost, eval_time: 65m }

  - interval: 1m
    input_series:
      - { series: 'millrace_billing_unsealed_age_seconds{instance="bill"}', values: "0+60x200" }
    alert_rule_test:
      - { alertname: MillraceUsageNotSealed, eval_time: 120m }
      - alertname: MillraceUsageNotSealed
        eval_time: 180m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Sealing of hourly usage is overdue by 3h 0m 0s, which blocks the month's invoices" }

  - interval: 1m
    input_series:
      - { series: 'millrace_identity_age_seconds{instance="edge-1"}', values: "1x10 0+60x10 1x10" }
    alert_rule_test:
      - { alertname: MillraceIdentityOld, eval_time: 12m }
      - alertname: MillraceIdentityOld
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: warning, instance: edge-1 }
            exp_annotations: { summary: "edge-1 has not reached management for 5m 0s, so newly revoked keys still work" }
      - { alertname: MillraceIdentityOld, eval_time: 23m }

  - interval: 1m
    input_series:
      - { series: 'millrace_metering_failures_total{instance="edge-1", act="flush"}', values: "0x10 0+2x20" }
    alert_rule_test:
      - { alertname: MillraceDiskFull, eval_time: 10m }
      - alertname: MillraceDiskFull
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: critical, instance: edge-1 }
            exp_annotations: { summary: "edge-1 cannot write its usage journal and will soon reject work" }

  - interval: 1m
    input_series:
      - { series: 'millrace_queue_rabbit_poison_behind{instance="edge-1"}', values: "0 1 0 0 1x5 0x5" }
      - { series: 'millrace_queue_rabbit_poison_behind{instance="worker-1"}', values: "0 0 0 0 1x5 0x5" }
    alert_rule_test:
      - { alertname: MillracePoisonLedgerBehind, eval_time: 1m }
      - alertname: MillracePoisonLedgerBehind
        eval_time: 7m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: "2 processes cannot read the poison ledger and have not repaired it automatically; check the RabbitMQ nodes" }
      - { alertname: MillracePoisonLedgerBehind, eval_time: 12m }

  - interval: 1m
    input_series:
      - { series: 'millrace_dispatch_held_total{instance="edge-1"}', values: "0x20 1x40" }
      - { series: 'millrace_dispatch_quarantined_total{instance="edge-1"}', values: "0x40 1x20" }
    alert_rule_test:
      - alertname: MillraceImagesHeld
        eval_time: 22m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Requests fail because their images are on hold after repeated losses of workers or kernels" }
      - { alertname: MillraceImagesQuarantined, eval_time: 22m }
      - { alertname: MillraceImagesHeld, eval_time: 42m }
      - alertname: MillraceImagesQuarantined
        eval_time: 42m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations: { summary: "Requests are rejected because their images crashed a kernel and are quarantined" }

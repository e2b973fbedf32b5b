#!/usr/bin/env python3
"""Generates the dashboards for Grafana and dashboards.html. With --check, verifies that the files are up to date."""
import json
import pathlib
import sys

FOLDER = pathlib.Path(__file__).parent

Panel = tuple[str, str, list[tuple[str, str]]]  # title, unit, (query, legend) for each series

# Selects client requests by excluding health checks and internal traffic.
CLIENTS = 'http_route!~"/(health|internal).*"'
ALL = 'le="+Inf"'


def rate(metric: str, labels: str = "") -> str:
    """Returns the query for a counter's per-second rate."""
    return f"rate({metric}{{{labels}}}[$__rate_interval])" if labels else f"rate({metric}[$__rate_interval])"


def times(metric: str, labels: str = "", by: str = "") -> list[tuple[str, str]]:
    """Returns p50 and p99 queries for a histogram, or only p99 for each value of the label `by`."""
    lines = [(0.99, f"{{{{{by}}}}}")] if by else [(0.5, "p50"), (0.99, "p99")]
    buckets = f"sum by ({'le, ' + by if by else 'le'}) ({rate(metric + '_bucket', labels)})"
    return [(f"histogram_quantile({share}, {buckets})", legend) for share, legend in lines]


SERVICE: list[Panel] = [
    ("Requests by status", "reqps", [
        (f"sum by (http_response_status_code) ({rate('http_server_request_duration_seconds_count', CLIENTS)})",
         "{{http_response_status_code}}")]),
    ("Response time", "s", times("http_server_request_duration_seconds", CLIENTS)),
    ("Rejected requests by reason", "reqps", [
        (f"sum by (reason) ({rate('millrace_edge_refusals_total')}) > 0", "{{reason}}")]),
    ("Requests in flight", "short", [("sum by (instance) (millrace_edge_in_flight)", "{{instance}}")]),
    ("Bytes in and out", "Bps", [
        (f"sum({rate('millrace_edge_body_in_bytes_total')})", "in"),
        (f"sum({rate('millrace_edge_body_out_bytes_total')})", "out")]),
    ("Disk cache size", "bytes", [
        ("sum by (instance) (millrace_pictures_cache_size_bytes)", "{{instance}}")]),
    ("Process memory, excluding kernels", "bytes", [
        ("dotnet_process_memory_working_set_bytes", "{{role}} {{instance}}")]),
    ("CPU cores in use, excluding kernels", "short", [
        (f"sum by (role, instance) ({rate('dotnet_process_cpu_time_seconds_total')})", "{{role}} {{instance}}")]),
    ("Object store latency (p99)", "s", times("millrace_storage_duration_seconds", by="operation")),
    ("Processes up", "short", [('sum by (role) (up{job="millrace"})', "{{role}}")]),
]

QUEUE: list[Panel] = [
    ("Queue depth by lane", "short", [("max by (lane) (millrace_queue_depth)", "{{lane}}")]),
    ("Age of the oldest ticket", "s", [("max by (lane) (millrace_queue_oldest_age_seconds)", "{{lane}}")]),
    ("Tickets enqueued", "cps", [(f"sum by (lane) ({rate('millrace_queue_enqueued_total')})", "{{lane}}")]),
    ("Tickets completed", "cps", [(f"sum by (lane) ({rate('millrace_queue_completed_total')})", "{{lane}}")]),
    ("Tickets requeued, or rejected by a full queue", "cps", [
        (f"sum by (lane) ({rate('millrace_queue_released_total')}) > 0", "{{lane}} requeued"),
        (f"sum by (lane) ({rate('millrace_queue_refused_total')}) > 0", "{{lane}} rejected")]),
    ("Retried and hedged conversions", "cps", [
        (f"sum by (cause) ({rate('millrace_dispatch_retries_total')})", "{{cause}}"),
        (f"sum by (cause) ({rate('millrace_dispatch_hedges_total')})", "{{cause}} (hedged)")]),
    ("Queue wait time of synchronous requests", "s", times("millrace_edge_queue_wait_seconds")),
    ("Workers", "short", [
        ('max(millrace_queue_consumers{lane="interactive"})', "consuming the queue"),
        ("min(millrace_dispatch_workers)", "connected to each edge (0 if idle)")]),
    ("Webhooks by outcome", "cps", [(f"sum by (end) ({rate('millrace_webhooks_ends_total')})", "{{end}}")]),
    ("Webhook attempt duration (p99)", "s", times("millrace_webhooks_try_duration_seconds", by="result")),
]

WORKERS: list[Panel] = [
    ("Kernels", "short", [("sum by (instance) (millrace_worker_kernels)", "{{instance}}")]),
    ("Images converted", "cps", [
        (f"sum by (instance) ({rate('millrace_worker_conversion_duration_seconds_bucket', ALL)})",
         "{{instance}}")]),
    ("Conversion time", "s", times("millrace_worker_conversion_duration_seconds")),
    ("Images waiting for a kernel", "short", [("sum by (instance) (millrace_worker_queue_depth)", "{{instance}}")]),
    ("Unexpected kernel exits per hour", "short", [
        ('sum by (cause) (increase(millrace_worker_kernel_deaths_total{cause!="retired"}[1h]))', "{{cause}}")]),
    ("Crashes attributed to images per hour", "short", [
        ("sum by (cause) (increase(millrace_worker_strikes_total[1h]))", "{{cause}}")]),
    ("Kernel memory", "bytes", [("sum by (instance) (millrace_worker_kernel_memory_bytes)", "{{instance}}")]),
    ("Time per megapixel, relative to the median worker", "short", [
        ("max by (instance) (millrace_worker_pace)", "{{instance}}")]),
    ("Tickets processed by outcome", "cps", [
        (f"sum by (outcome) ({rate('millrace_worker_leases_total')}) > 0", "{{outcome}}")]),
    ("Transfer time between edges and workers (p99)", "s", [
        (times("millrace_worker_fetch_duration_seconds")[1][0], "source download"),
        (times("millrace_worker_deliver_duration_seconds")[1][0], "result upload")]),
]

TENANTS: list[Panel] = [
    ("Admitted and rejected requests", "reqps", [
        (f"sum by (verdict) ({rate('millrace_admission_decisions_total')}) > 0", "{{verdict}}")]),
    ("Tenants with requests in flight", "short", [("sum(millrace_admission_tenants)", "tenants")]),
    ("Open jobs", "short", [("sum(millrace_admission_open_jobs)", "jobs")]),
    ("Job API requests", "reqps", [(f"sum by (call) ({rate('millrace_edge_jobs_requests_total')})", "{{call}}")]),
    ("API key checks by outcome", "reqps", [
        (f"sum by (outcome) ({rate('millrace_identity_checks_total')}) > 0", "{{outcome}}")]),
    ("Time since last contact with management", "s", [
        ("max by (instance) (millrace_identity_age_seconds)", "{{instance}}")]),
    ("Webhooks postponed without an attempt", "cps", [
        (f"sum by (reason) ({rate('millrace_webhooks_putoff_total')})", "{{reason}}")]),
    ("Webhook endpoints disabled per day", "short", [
        ("sum(increase(millrace_webhooks_endpoints_off_total[1d]))", "endpoints")]),
]

BILLING: list[Panel] = [
    ("Usage recorded and shipped", "cps", [
        (f"sum({rate('millrace_metering_records_total')})", "recorded"),
        (f"sum by (store) ({rate('millrace_metering_shipped_total')})", "shipped: {{store}}")]),
    ("Age of the oldest unshipped usage record", "s", [
        ("max by (instance, store) (millrace_metering_unshipped_age_seconds)", "{{instance}} {{store}}")]),
    ("Usage journal size", "bytes", [("sum by (instance) (millrace_metering_journal_bytes)", "{{instance}}")]),
    ("Usage records lost per day", "short", [
        ("sum by (instance) (increase(millrace_metering_lost_total[1d]))", "{{instance}}")]),
    ("Sealing delay", "s", [("max(millrace_billing_unsealed_age_seconds)", "hour")]),
    ("Problems blocking sealing and archiving", "short", [
        ("max(millrace_billing_complaints)", "sealing problems"),
        ("max(millrace_billing_archive_left)", "days not archived")]),
    ("Usage sealed per hour", "short", [
        ("sum(increase(millrace_billing_hours_total[1h]))", "hours"),
        ("sum(increase(millrace_billing_answers_total[1h]))", "responses")]),
    ("Billing runs per hour", "short", [
        ("sum by (act, outcome) (increase(millrace_billing_rounds_total[1h]))", "{{act}} {{outcome}}")]),
    ("Usage ledger latency (p99)", "s", times("millrace_ledger_duration_seconds", by="operation")),
    ("Billing run duration (p99)", "s", times("millrace_billing_round_duration_seconds", by="act")),
]


def dashboard(name: str, title: str, panels: list[Panel]) -> str:
    """Returns the JSON for one dashboard, with two panels per row."""
    made = [{
        "id": number + 1, "type": "timeseries", "title": panel[0],
        "datasource": {"type": "prometheus", "uid": "prometheus"},
        "gridPos": {"h": 8, "w": 12, "x": number % 2 * 12, "y": number // 2 * 8},
        "fieldConfig": {"defaults": {"unit": panel[1], "min": 0}, "overrides": []},
        "targets": [{"refId": chr(ord("A") + place), "expr": expression, "legendFormat": legend}
                    for place, (expression, legend) in enumerate(panel[2])],
    } for number, panel in enumerate(panels)]
    return json.dumps({
        "uid": f"millrace-{name}", "title": f"Millrace: {title}", "tags": ["millrace"], "schemaVersion": 39,
        "refresh": "15s", "time": {"from": "now-3h", "to": "now"}, "panels": made,
    }, indent=1) + "\n"


def main() -> int:
    """Writes the generated files, or compares them with the files on disk."""
    made = {
        "service": dashboard("service", "service", SERVICE),
        "queue": dashboard("queue", "queue", QUEUE),
        "workers": dashboard("workers", "workers", WORKERS),
        "tenants": dashboard("tenants", "tenants", TENANTS),
        "billing": dashboard("billing", "billing", BILLING),
    }
    texts = {f"grafana/dashboards/{name}.json": text for name, text in made.items()}
    lines = ",\n".join(json.dumps(json.loads(text)) for text in made.values())
    texts["dashboards.js"] = f"const dashboards = [\n{lines}\n];\n"
    for name, text in texts.items():
        path = FOLDER / name
        if "--check" in sys.argv[1:]:
            if not path.exists() or path.read_text(encoding="utf-8") != text:
                print(f"{path} is out of date: run {sys.argv[0]}", file=sys.stderr)
                return 1
        else:
            path.write_text(text, encoding="utf-8")
    return 0


if __name__ == "__main__":
    sys.exit(main())

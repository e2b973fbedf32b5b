"""Health checks, metrics, request IDs and the descriptions of the API."""
from __future__ import annotations

import re
from typing import List, Optional

from client.outcomes import HTML, JSON
from client.site import PHOTO_SOURCE, Site
from client.tenant import Tenant
from harness.checks import check, check_match, check_soon
from harness.web import parse_json, request

METRICS = (
    "millrace_admission_decisions", "millrace_dispatch_held", "millrace_edge_conversion_duration",
    "millrace_edge_refusals", "millrace_edge_requests", "millrace_log_dropped", "millrace_pictures_cache_size_bytes",
    "millrace_pictures_requests", "millrace_pictures_works", "millrace_worker_routes",
)
ACTIONS = (
    "configure-trash", "copy", "delete-prefix", "empty-trash", "move", "preview", "restore", "restore-prefix",
    "set-focal-point", "sign-upload", "trash",
)
ROUTES = (
    "/v1/account/whoami", "/v1/jobs/{id}/status", "/v1/originals", "/v1/sources:convert", "/v1/sources:info",
    *("/v1/originals:" + action for action in ACTIONS),
)


def check_health(site: Site) -> None:
    server, text = site.server, (200, "text/plain")
    for path, outcome in {
        "/health/live": text, "/health/ready": text, "/health/ready?scope=local": text, "/v1/service": JSON,
        "/docs/": HTML, "/openapi/v1.json": JSON,
    }.items():
        check_match(f"GET {path}", server.get(path).outcome, outcome)
    for path in ("/", "/health"):
        check_match(f"GET {path}", server.get(path).status, 200)
    for name in ("status", "dead", "poison", "usage"):
        response = request(server.operator_url, "GET", "/internal/v1/" + name, key=server.operator_secret)
        check_match(f"GET /internal/v1/{name}", response.status, 200)
    described = server.get("/openapi/v1.json").json["paths"]
    check_match("the routes that OpenAPI omits", [route for route in ROUTES if route not in described], [])
    site.expect(0, f"health --server {server.base} --timeout 10")


def check_metrics(site: Site) -> None:
    check_match("--metrics-urls removes /metrics from the public listener", site.server.get("/metrics").status, 404)
    metrics = site.read_metrics()
    check_match("the metrics that are missing", [name for name in METRICS if "\n" + name not in metrics], [])
    routes = re.findall(r"^millrace_worker_routes_total\{(.*)\}", metrics, re.MULTILINE)
    check("the labels of a route", any('route="' in labels and 'reason="' in labels for labels in routes), routes)
    top = parse_json(site.expect(0, f"top --once --json --interval 1 --server {site.metrics}"))
    fields = {"at", "requestsPerSecond", "p50Seconds", "p99Seconds", "lanes", "kernelDeaths", "members"}
    check("the fields of top --json", fields <= set(top), top)


def check_availability(site: Site) -> None:
    service = Tenant(site, "Availability").call("GET", "/v1/service").json
    windows = [{"window": name} for name in ("5m", "1h", "30d")]
    check_match("/v1/service", service, {"version": str, "availability": {"windows": windows}})
    for window in service["availability"]["windows"]:
        share = window["good"] / (window["good"] + window["bad"] + window["shed"])
        check(f"clientAvailability of {window['window']}", abs(window["clientAvailability"] - share) < 0.001, window)
        check(f"clientBudgetLeft of {window['window']}", window["clientBudgetLeft"] <= 1, window)
    overview = site.server.admin("GET", "/overview").body.decode()
    for field in ("blockedImages", "clientAvailability"):
        check(f"the overview has {field}", f'"{field}"' in overview, overview)


def check_request_ids(site: Site) -> None:
    def echo(value: str) -> Optional[str]:
        return site.get("/w:30" + PHOTO_SOURCE, {"X-Request-ID": value}).headers.get("x-request-id")

    def events() -> List[int]:
        return [parse_json(line).get("EventId") for line in site.server.stderr().splitlines() if "trace-42" in line]

    for value in ("trace-42", "a_.:;=+/", "a" * 128):
        check_match(f"X-Request-ID {value[:9]} is echoed", echo(value), value)
    check_match("other values are not", [value for value in ("a" * 129, "a b") if echo(value) == value], [])
    check_soon("the request log has the ID", events, [3090])

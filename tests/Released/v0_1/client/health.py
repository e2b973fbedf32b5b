"""Health checks, metrics, documentation pages and the internal listener."""
from __future__ import annotations

from harness.checks import check
from harness.server import Server
from v0_1.client.api import Api


def check_health(api: Api, server: Server) -> None:
    for path, media_type in (
        ("/health/live", "text/plain"),
        ("/health/ready", "text/plain"),
        ("/v1/service", "application/json"),
        ("/metrics", "text/plain"),
        ("/docs/", "text/html"),
        ("/openapi/v1.json", "application/json"),
        ("/", ""),
    ):
        response = Api(api.base)("GET", path)
        check(
            f"GET {path}",
            response.status == 200 and response.headers.get("content-type", "").startswith(media_type),
            response,
        )
    service = api("GET", "/v1/service").json
    check(
        "/v1/service reports version and availability",
        service.get("version") and "windows" in service.get("availability", {}),
        service,
    )
    metrics = api("GET", "/metrics").body.decode()
    for name in (
        "millrace_edge_requests",
        "millrace_edge_refusals",
        "millrace_edge_conversion_duration",
        "millrace_admission_decisions",
    ):
        check(f"the metric {name}", name in metrics)
    internal = Api(server.operator_url, server.operator_secret)
    for path in ("status", "dead", "poison", "usage"):
        check(
            f"GET /internal/v1/{path}",
            internal("GET", "/internal/v1/" + path).status == 200,
            internal("GET", "/internal/v1/" + path),
        )

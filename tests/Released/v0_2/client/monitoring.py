"""Metrics and the commands that inspect a running server."""
from __future__ import annotations

import json

from harness.checks import check, check_equal
from harness.web import request
from v0_2.client.site import Site


def check_monitoring(site: Site) -> None:
    check_equal("--metrics-urls removes /metrics from the public listener", site.server.get("/metrics").status, 404)
    lines = request(site.metrics, "GET", "/metrics").body.decode().splitlines()
    names = {line.split()[2] for line in lines if line.startswith("# TYPE ")}
    for name in ("millrace_pictures_works", "millrace_pictures_requests", "millrace_pictures_cache_size_bytes"):
        check(f"metric {name}", name in names, sorted(metric for metric in names if "pictures" in metric))
    top = site.program.run("top", "--once", "--json", "--interval", "1", "--server", site.metrics)
    fields = {"at", "requestsPerSecond", "p50Seconds", "p99Seconds", "lanes", "kernelDeaths", "members"}
    check("top --once --json", top.returncode == 0 and fields <= set(json.loads(top.stdout)), top)
    check_equal("health", site.program.run("health", "--server", site.server.base, "--timeout", "10").returncode, 0)

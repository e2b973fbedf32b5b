"""Jobs and their stored results."""
from __future__ import annotations

import hashlib
from typing import Any

from harness.checks import check_equal
from harness.server import Server
from harness.web import request


def check_jobs(server: Server, expected: Any) -> None:
    for label, job in expected["jobs"].items():
        key, path = expected["keys"][job["tenant"]]["key"], "/v1/jobs/" + job["id"]
        actual = request(server.base, "GET", path, headers={"Accept": "application/json"}, key=key).json
        for field in ("state", "source"):
            check_equal(f"job ({label}), {field}", actual.get(field), job[field])
        results = {result["name"]: result for result in actual.get("results", [])}
        for name, fields in job["results"].items():
            result = results.get(name, {})
            check_equal(f"job ({label}), {name}", {field: result.get(field) for field in fields}, fields)
            download = request(server.base, "GET", f"{path}/result/{name}", key=key)
            digest = hashlib.sha256(download.body).hexdigest()
            check_equal(f"job ({label}), {name}, downloaded bytes", (download.status, digest), (200, fields["sha256"]))

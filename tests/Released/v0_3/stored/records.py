"""Compares API responses with those that the release gave."""
from __future__ import annotations

import os
from typing import Any

from harness.api import AdminServer, sha256
from harness.checks import check_match
from harness.program import Program
from harness.server import Service, free_url
from harness.web import Response


def compare(label: str, response: Response, expected: Any) -> None:
    """Compares a response with a recorded one."""
    found = {
        "status": response.status, "outcome": response.outcome, "size": response.size, "json": response.json,
        "sha256": sha256(response.body), "maxAge": response.max_age,
    }
    for part, value in found.items():
        if part in expected and not check_match(f"{label}, {part}", value, expected[part]):
            return


def check_records(server: AdminServer, fixture: Any) -> None:
    """Plans, tenants and their settings, invoices, usage reports and jobs."""
    for path, expected in fixture["admin"].items():
        compare(f"GET /admin/v1{path}", server.admin("GET", path), expected)
    for expected in fixture["api"]:
        response = server.get(expected["path"], key=fixture["keys"][expected["key"]])
        compare(f"GET {expected['path']} as {expected['key']}", response, expected)


def check_regions(program: Program, directory: str, fixture: Any) -> None:
    """Region records, feed credentials, and the purges as an edge of the release reads them."""
    base, database = free_url(), os.path.join(directory, "management.db")
    arguments = ["manage", "--urls", base, "--database", database]
    service = Service(program, base, directory, arguments, {"Management__Serving__DrainDelay": "00:00:00"})
    for expected in fixture["global"]["requests"]:
        response = service.get(expected["path"], key=fixture["global"]["keys"][expected["key"]])
        compare(f"manage: GET {expected['path']} as {expected['key']}", response, expected)
    again = service.call(
        "POST", "/admin/v1/regions", fixture["global"]["removed"], key=fixture["global"]["keys"]["owner"],
    )
    check_match("manage: the name of a removed region cannot be used again", again.status, 409)
    check_match("manage: exit code after SIGTERM", service.stop(), 0)

"""Plans, tenants with their resources, and API keys."""
from __future__ import annotations

from typing import Any

from harness.checks import check_equal
from harness.server import Server
from harness.web import request


def check_tenants(server: Server, expected: Any) -> None:
    for name, charges in expected["plans"].items():
        plan = server.manage("GET", "/admin/v1/plans/" + name).json
        check_equal(f"plan {name}, charges", plan.get("charges"), charges)
    for name, tenant in expected["tenants"].items():
        check_tenant(server, name, tenant)
    for name, key in expected["keys"].items():
        response = request(server.base, "GET", "/v1/jobs", key=key["key"])
        check_equal(f"key {name}", response.outcome, tuple(key["outcome"]))


def check_tenant(server: Server, name: str, expected: Any) -> None:
    path = "/admin/v1/tenants/" + expected["id"]
    tenant = server.manage("GET", path).json
    for field in ("name", "state", "plan"):
        check_equal(f"tenant {name}, {field}", tenant.get(field), expected[field])
    for resource, fields in expected["resources"].items():
        actual = server.manage("GET", f"{path}/{resource}").json
        check_equal(f"tenant {name}, {resource}", {field: actual.get(field) for field in fields}, fields)
    pairs = server.manage("GET", path + "/signing-pairs").json.get("items", [])
    check_equal(f"tenant {name}, signing pairs", sorted(pair["id"] for pair in pairs), expected["pairs"])

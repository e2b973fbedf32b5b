"""Tenants, plans, account resources, API keys and operator tokens."""
from __future__ import annotations

from typing import Any

from harness.checks import check_equal
from harness.images import png
from harness.polling import wait_for
from harness.server import Server
from v0_1.stored.fixture import Fixture

ERROR_BY_STATE = {
    "suspended": (403, "urn:millrace:problem:tenant-suspended"),
    "deleted": (401, "urn:millrace:problem:key-unknown"),
}


class Management:
    """Reads the management API as the owner."""

    def __init__(self, fixture: Fixture, server: Server) -> None:
        self.fixture, self.base, self.token = fixture, server.management_url, server.operator_secret

    def get(self, path: str) -> Any:
        return self.fixture.request("GET", "/admin/v1/" + path, self.token, base=self.base).json


def check_tenants(fixture: Fixture, server: Server) -> None:
    """Also resumes the suspended and the deleted tenant, so that later checks can read their jobs."""
    management = Management(fixture, server)
    for name, tenant in fixture.expected["tenants"].items():
        check_tenant(fixture, management, name, tenant)
    for name, versions in fixture.expected["plans"].items():
        items = management.get(f"plans/{name}/versions")["items"]
        actual = [{field: item.get(field) for field in version} for version, item in zip(versions, items)]
        check_equal(f"plan {name}, versions", actual, versions)
    check_account(fixture, management)
    check_credentials(fixture, management)


def check_tenant(fixture: Fixture, management: Management, name: str, expected: Any) -> None:
    path, state = "tenants/" + expected["id"], expected["state"]
    tenant = management.get(path)
    for field in ("name", "state", "plan", "limits", "overrides"):
        check_equal(f"tenant {name}, {field}", tenant.get(field), expected[field])
    plans = [item["plan"] for item in management.get(path + "/plans")["items"]]
    check_equal(f"tenant {name}, plan history", plans, expected["plans"])
    if state not in ERROR_BY_STATE:
        return
    response = fixture.request("GET", "/v1/jobs", expected["key"])
    error = (response.status, response.problem_type)
    check_equal(f"tenant {name}, a request while {state}", error, ERROR_BY_STATE[state])
    result = fixture.command("tenants", "resume", expected["id"])
    check_equal(f"tenants resume {name}, exit code", result.returncode, 0)
    wait_for(lambda: fixture.request("GET", "/v1/jobs", expected["key"]).status == 200)
    check_equal(f"tenant {name}, state after resuming", management.get(path).get("state"), "active")


def check_account(fixture: Fixture, management: Management) -> None:
    acme, expected = "tenants/" + fixture.expected["tenants"]["acme"]["id"], fixture.expected["account"]
    endpoints = {
        item["name"]: {"url": item["url"], "types": item["types"], "secrets": item["secrets"]}
        for item in management.get(acme + "/endpoints")["items"]
    }
    check_equal("endpoints", endpoints, expected["endpoints"])
    pairs = sorted(item["id"] for item in management.get(acme + "/signing-pairs")["items"])
    check_equal("signing pairs", pairs, expected["pairs"])
    for resource in ("presets", "sources", "hosts"):
        check_equal(resource, management.get(f"{acme}/{resource}").get(resource), expected[resource])


def check_credentials(fixture: Fixture, management: Management) -> None:
    for operator in fixture.expected["operators"]:
        response = fixture.request("GET", "/admin/v1/plans", operator["token"], base=management.base)
        check_equal(f"token of operator {operator['name']}", response.status, 200)
    items = management.get(f"tenants/{fixture.expected['tenants']['acme']['id']}/keys")["items"]
    listed, image = {item["id"]: item for item in items}, png(20, 10)
    for name, key in fixture.expected["keys"].items():
        check_equal(f"key {name}, scopes", listed.get(key["id"], {}).get("scopes"), key["scopes"])
        response = fixture.request("POST", "/v1/images:convert?width=10&format=webp", key["key"], image)
        check_equal(f"key {name}, status of a conversion", response.status, 200 if key["valid"] else 401)

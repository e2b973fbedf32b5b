"""The management API: plans, tenants, limits and operators."""
from __future__ import annotations

import time
from typing import Any, Dict

from client.site import Site
from harness.checks import check, check_match
from harness.images import PHOTO
from harness.polling import wait_for
from harness.web import Response

PLAN_TERMS: Dict[str, Any] = {
    "limits": {
        "requestsPerSecond": 5,
        "burst": 5,
        "inFlight": 2,
        "jobsOpen": 10,
        "bytesMax": 1000000,
        "pixelsMax": 1000000,
        "lanes": ["interactive", "bulk"],
        "retentionSeconds": 7200,
    },
    "currency": "EUR",
    "monthlyMicros": 10000000,
    "charges": [
        {
            "unit": "standard-results",
            "includedUnits": 100,
            "perUnits": 1000,
            "tiers": [{"upToUnits": 1000, "priceMicros": 500000}, {"priceMicros": 300000}],
        }
    ],
}


def check_management(site: Site) -> None:
    admin = site.server.admin
    created = admin("PUT", "/plans/small", PLAN_TERMS, {})
    check("a plan is created", created.status == 200 and created.json["version"] == 1, created)
    changed = {**PLAN_TERMS, "monthlyMicros": 12000000}
    check(
        "a plan is changed",
        admin("PUT", "/plans/small", changed, {"If-Match": created.headers["etag"]}).json.get("version") == 2,
    )
    check(
        "a plan's versions",
        [item["monthlyMicros"] for item in admin("GET", "/plans/small/versions").json["items"]]
        == [10000000, 12000000],
    )
    check(
        "plans are listed",
        {"standard", "small"} <= {item["plan"] for item in admin("GET", "/plans").json["items"]},
    )
    created = admin("POST", "/tenants", {"name": "Bücher & Söhne", "plan": "small"})
    tenant_path = "/tenants/" + created.json["id"]
    check(
        "a tenant is created",
        created.status == 201 and created.headers.get("location") == "/admin/v1" + tenant_path,
        created,
    )
    key = admin("POST", tenant_path + "/keys", {"name": "k", "scopes": ["convert", "jobs", "usage", "account"]}).json[
        "key"
    ]

    def convert(query: str = "width=5") -> Response:
        return site.server.call("POST", "/v1/images:convert?" + query, PHOTO, key=key)

    responses = [convert()]
    while responses[-1].status == 200 and len(responses) < 300:  # On a slow machine, the burst of 5 refills.
        responses.append(convert())
    check(
        "the plan's rate limit is enforced, with Retry-After",
        responses[0].status == 200
        and responses[-1].error_code == "rate-limited"
        and int(responses[-1].headers["retry-after"]) >= 1
        and responses[-1].json.get("allowed"),
        responses[-1],
    )
    check(
        "RateLimit-Policy reports the limit",
        responses[0].headers["ratelimit-policy"] == '"tenant";q=5;w=1',
        responses[0].headers,
    )
    time.sleep(int(responses[-1].headers["retry-after"]))
    check("a request succeeds after the Retry-After delay", convert().status == 200)
    check("a lane that the plan does not include is rejected", convert("format=avif").error_code == "lane-not-allowed")
    current = admin("GET", tenant_path)
    put = admin(
        "PUT",
        tenant_path,
        {
            "name": "Bücher",
            "plan": "small",
            "overrides": {"requestsPerSecond": 500, "burst": 500, "lanes": ["interactive", "heavy", "bulk"]},
        },
        {"If-Match": current.headers["etag"]},
    )
    check("a tenant's overrides are stored", put.status == 200 and put.json["overrides"]["burst"] == 500, put)
    check("overrides apply within seconds", wait_for(lambda: convert("format=avif").status == 200, 10))
    check(
        "a tenant is suspended",
        admin("POST", tenant_path + ":suspend").json.get("state") == "suspended"
        and wait_for(lambda: convert().error_code == "tenant-suspended", 10),
    )
    check(
        "a suspended tenant is resumed",
        admin("POST", tenant_path + ":resume").json.get("state") == "active"
        and wait_for(lambda: convert().status == 200, 10),
    )
    if_match = {"If-Match": admin("GET", tenant_path + "/hosts").headers["etag"]}
    check("host names", admin("PUT", tenant_path + "/hosts", {"hosts": ["img.client.example"]}, if_match).status == 200)
    for resource in ("keys", "plans", "signing-pairs", "endpoints"):
        check(f"a tenant's {resource}", isinstance(admin("GET", f"{tenant_path}/{resource}").json.get("items"), list))
    for resource in ("sources", "presets", "hosts"):
        check(f"a tenant's {resource}", resource in admin("GET", f"{tenant_path}/{resource}").json)
    check(
        "a tenant is deleted",
        admin("DELETE", tenant_path).status == 204 and wait_for(lambda: convert().status == 401, 10),
    )
    check("a deleted tenant is restored", admin("POST", tenant_path + ":resume").json.get("state") == "active")
    check(
        "the tenant list supports state and limit",
        len(admin("GET", "/tenants?state=active&limit=1").json["items"]) == 1,
    )
    check(
        "the tenant list continues after the cursor",
        admin("GET", "/tenants?limit=1&after=" + admin("GET", "/tenants?limit=1").json["next"]).json[
            "items"
        ],
    )
    check(
        "audit log fields",
        {"at", "actor", "action", "subject"} <= set(admin("GET", "/audit?limit=5").json["items"][0]),
    )
    viewer = admin("POST", "/operators", {"name": "eve", "role": "viewer"})
    check("an operator is created", viewer.status == 201 and viewer.json.get("token"), viewer)
    token = viewer.json["token"]
    check("a viewer can read", admin("GET", "/tenants", key=token).status == 200)
    check(
        "a viewer cannot write",
        admin("POST", "/tenants", {"name": "x", "plan": "small"}, key=token).error_code == "role-missing",
    )
    check(
        "an operator's token is revoked",
        admin("DELETE", "/operators/eve").status == 204
        and admin("GET", "/tenants", key=token).error_code == "token-unknown",
    )
    check("operators are listed", isinstance(admin("GET", "/operators").json.get("items"), list))
    check("a plan is read", admin("GET", "/plans/small").json.get("version") == 2)
    key = admin("POST", tenant_path + "/keys", {"name": "b", "scopes": ["usage"]}).json
    rotated = admin("POST", f"{tenant_path}/keys/{key['id']}:rotate?overlapSeconds=0")
    check(
        "an operator rotates and revokes keys",
        rotated.status == 201 and admin("DELETE", f"{tenant_path}/keys/{rotated.json['id']}").status == 204,
        rotated,
    )
    pair = admin("POST", tenant_path + "/signing-pairs").json
    check(
        "an operator manages a tenant's signing pairs",
        admin("PUT", tenant_path + "/signing-pairs/own", {"key": "ab" * 16, "salt": "cd" * 16}, {}).status == 200
        and admin("DELETE", f"{tenant_path}/signing-pairs/{pair['id']}").status == 204,
        pair,
    )
    check(
        "an operator manages a tenant's endpoints",
        admin(
            "PUT",
            tenant_path + "/endpoints/e",
            {"url": "https://hooks.client.example/x", "types": ["job.partial", "job.cancelled"]},
            {},
        ).json.get("secret")
        and admin("POST", tenant_path + "/endpoints/e:rotate").json.get("secrets") == 2
        and admin("DELETE", tenant_path + "/endpoints/e").status == 204,
    )
    bodies: Dict[str, Dict[str, Any]] = {
        "sources": {"sources": [{"scheme": "https", "host": ".client.example"}]},
        "presets": {"presets": {"a": "width=1"}},
    }
    for resource, body in bodies.items():
        if_match = {"If-Match": admin("GET", f"{tenant_path}/{resource}").headers["etag"]}
        check(f"an operator sets {resource}", admin("PUT", f"{tenant_path}/{resource}", body, if_match).json == body)
    check(
        "the error names an unknown field",
        admin("POST", "/tenants", {"name": "x", "plan": "small", "y": 1}).json.get("parameter") == "y",
    )


def check_tenant_id(site: Site) -> None:
    """A tenant can be created with the ID that it had before, but only once."""
    wanted = "t-0123456789abcdefghijkl"
    created = site.command("tenants", "create", "--id", wanted, "--name", "Adopted", "--plan", "shop")
    check_match("tenants create --id", created, (0, {"id": wanted, "name": "Adopted"}))
    for label, value in (("in use", wanted), ("malformed", "acme")):
        code, _ = site.command("tenants", "create", "--id", value, "--name", "Other", "--plan", "shop")
        check(f"an ID that is {label} is rejected", code != 0)

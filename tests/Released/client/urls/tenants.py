"""Image URLs of tenants: access rules, settings and usage."""
from __future__ import annotations

from typing import Any, Dict, Tuple

from client.outcomes import BAD_SIGNATURE, NOT_FOUND, PNG, SOURCE_REJECTED
from client.settings import PAIR
from client.site import PHOTO_SOURCE, Site
from client.tenant import Tenant
from harness.checks import check, check_equal, check_eventually
from harness.images import PHOTO
from harness.signing import sign
from harness.web import Headers, Response, request


def check_tenants(site: Site) -> None:
    server = site.server
    limits = server.manage("GET", "/admin/v1/plans/standard").json["limits"]
    charge = {"unit": "cache-hits", "includedUnits": 0, "perUnits": 1000, "tiers": [{"priceMicros": 10000}]}
    terms = {"limits": limits, "currency": "EUR", "monthlyMicros": 0, "charges": [charge]}
    check_equal("a plan that prices cache hits", server.manage("PUT", "/admin/v1/plans/web", terms).status, 200)
    tenant = Tenant(site, "Website", "web")
    acme, key, pair = tenant.id, tenant.key, tenant.pair
    tenant_path, own_source = "/admin/v1/tenants/" + acme, "/plain/local:///acme/own.png"

    def get(path: str, headers: Headers = None) -> Response:
        return server.get(f"/t/{acme}{sign(pair, path)}", headers)

    def put(resource: str, body: Any, tenant_key: str = "") -> None:
        path = ("/v1/account/" if tenant_key else tenant_path + "/") + resource
        status = server.manage("PUT", path, body, tenant_key).status
        check_equal(f"PUT {resource}", (status, server.manage("GET", path, key=tenant_key).json), (200, body))

    def read_usage() -> Dict[str, Tuple[int, int]]:
        totals: Dict[str, Tuple[int, int]] = {}
        for row in request(server.base, "GET", "/v1/account/usage?granularity=day", key=key).json.get("usage", []):
            count, billable = totals.get(row["class"], (0, 0))
            totals[row["class"]] = (count + row["answers"], billable + row["billable"])
        return {name: (count if name == "hit" else 0, billable) for name, (count, billable) in totals.items()}

    check_eventually("a tenant has no local directory by default", lambda: get(own_source).outcome, SOURCE_REJECTED)
    put("originals", {"originals": ["local:///acme/"]})
    check_eventually("a tenant can read an assigned directory", lambda: get(own_source).size, (30, 20))
    etag = [get(own_source) for _ in range(3)][-1].headers["etag"]
    check_equal("If-None-Match on a tenant's URL", get(own_source, {"If-None-Match": etag}).status, 304)
    check_eventually("usage shows one result and three cache hits", read_usage, {"standard": (0, 1), "hit": (3, 0)})
    for path in (PHOTO_SOURCE, "/plain/local:///acme/../photo.png"):
        check_equal(f"a tenant cannot read {path}", get(path).outcome, SOURCE_REJECTED)
    attempt = server.manage("PUT", "/v1/account/originals", {"originals": ["local:///other/"]}, key)
    check("a tenant cannot assign itself a directory", attempt.status >= 400, attempt)
    check_equal(
        "the server's pair is not valid for a tenant",
        server.get(f"/t/{acme}{sign(PAIR, own_source)}").outcome,
        BAD_SIGNATURE,
    )
    check_equal("an unknown tenant", server.get(f"/t/nobody{sign(pair, own_source)}").outcome, NOT_FOUND)
    check_equal("a tenant's info", server.get(f"/t/{acme}/info{sign(pair, '/d:1' + own_source)}").json.get("width"), 30)
    remote_source = "/plain/" + site.stub.put("/acme.png", PHOTO, "max-age=3600")
    check_equal("a source that the tenant has not allowed", get(remote_source).outcome, SOURCE_REJECTED)
    put("sources", {"sources": [{"scheme": "http", "host": "localhost", "port": site.stub.port}]}, key)
    check_eventually("a source that the tenant has allowed", lambda: get(remote_source).outcome, PNG)
    put("sources", {"sources": []}, key)
    check_eventually(
        "a removed source is rejected although its image is cached", lambda: get(remote_source).outcome, SOURCE_REJECTED
    )
    put("presets", {"presets": {"small": "width=15"}}, key)
    check_eventually("a tenant's preset", lambda: get("/pr:small" + own_source).size, (15, 10))
    put("hosts", {"hosts": ["img.website.example"]})
    check_eventually(
        "a tenant's host name", lambda: server.get(sign(pair, own_source), {"Host": "img.website.example"}).outcome, PNG
    )
    check_equal(
        "a tenant's URLs require a signature", server.get(f"/t/{acme}/unsafe{own_source}").outcome, BAD_SIGNATURE
    )
    put("pictures", {"unsigned": True}, key)
    check_eventually(
        "a tenant can allow unsigned URLs", lambda: server.get(f"/t/{acme}/unsafe{own_source}").outcome, PNG
    )
    server.manage("POST", tenant_path + ":suspend")
    check_eventually("a cached image of a suspended tenant", lambda: get(own_source).outcome, (403, "tenant-suspended"))
    server.manage("POST", tenant_path + ":resume")
    check_eventually("a cached image of a resumed tenant", lambda: get(own_source).outcome, PNG)
    server.manage("POST", tenant_path + "/signing-pairs")
    server.manage("DELETE", f"{tenant_path}/signing-pairs/{pair['id']}")
    check_eventually("a deleted signing pair", lambda: get(own_source).outcome, BAD_SIGNATURE)
    put("sources", {"sources": [{"scheme": "https", "host": "acme.example"}]})
    put("pictures", {"unsigned": False, "fallback": "https://acme.example/none.png"})

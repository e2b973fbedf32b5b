"""The routes of a tenant's account."""
from __future__ import annotations

import datetime
from typing import Dict, List

from harness.checks import check_match, check_soon
from harness.web import Response
from v0_3.client.outcomes import JPEG, JSON
from v0_3.client.samples import PHOTO
from v0_3.client.site import Site, Tenant


def check_account(site: Site) -> None:
    """whoami, signing and explaining URLs, names in place of IDs, and purges."""
    tenant, server = Tenant(site, "Account"), site.server
    tenant.put("a b.png", PHOTO)
    me = server.get("/v1/account/whoami", key=tenant.new_key("narrow", ["convert"])).json
    check_match("whoami", me, {
        "tenant": tenant.id, "name": "Account", "key": str, "scopes": ["convert"], "hosts": [], "regions": [],
        "publicUrl": server.base,
    })
    check_match(
        "an operator's whoami", server.admin("GET", "/whoami").json, {"name": str, "role": "owner", "regions": []},
    )

    def post(route: str, **fields: str) -> Response:
        return tenant.call("POST", "/v1/account/" + route, fields)

    source = "original:///a b.png"
    made = post("urls:sign", source=source, transform="width=80&format=jpeg", options="q:70").json
    check_match("urls:sign", made, {"url": server.base + made["path"], "signed": True, "pair": tenant.pair["id"]})
    check_match("the signed URL", (server.get(made["path"]).outcome, server.get(made["path"]).size), (JPEG, (80, 50)))
    cdn = post("urls:sign", source=source, baseUrl="https://cdn.example").json
    check_match("urls:sign with baseUrl", cdn["url"], "https://cdn.example" + cdn["path"])
    expiry = site.now() + datetime.timedelta(hours=1)
    expiring = post("urls:sign", source=source, expiresAt=expiry.isoformat()).json["path"]
    check_match(
        "urls:sign with expiresAt", (server.get(expiring).status, f":{expiry.timestamp():.0f}/" in expiring),
        (200, True),
    )
    existing = post("urls:sign", url=f"/t/{tenant.id}/unsafe/w:40/plain/original:///a%20b.png").json
    check_match("urls:sign with url", server.get(existing["path"]).size, (40, 25))
    check_match("urls:sign with an invalid option", post("urls:sign", source=source, options="w:many").status, 400)
    check_match(
        "urls:sign with a source that is not allowed", post("urls:sign", source="local:///photo.png").status, 400,
    )
    explained = post("urls:explain", url=made["url"]).json
    check_match("urls:explain", explained, {"valid": True, "source": source, "transform": str})
    check_match("a part of the explanation", explained["parts"][0], {"part": str, "meaning": str, "rejected": False})
    check_match(
        "the explained transform", tenant.call("POST", "/v1/images:convert?" + explained["transform"], PHOTO).size,
        (80, 50),
    )
    check_match(
        "urls:explain of an altered URL", post("urls:explain", url=made["url"].replace("q:70", "q:71")).json,
        {"valid": False},
    )
    check_match(
        "an operator's urls:sign", tenant.admin("POST", "/urls:sign", {"source": source}).json, {"signed": True},
    )
    selections: List[Dict[str, str]] = [{"tag": "summer"}, {"source": source}, {}]
    for fields in selections:
        check_soon(f"a hit before the purge {fields}", lambda: tenant.image("/w:9/ct:summer", "a b.png").is_hit, True)
        check_match(f"purge {fields}", post("purges", **fields).status, 202)
        check_soon(f"a miss after the purge {fields}", lambda: tenant.image("/w:9/ct:summer", "a b.png").is_hit, False)
    limited = [post("purges").outcome for _ in range(4)][-1]
    check_match("too many purges", limited, (429, "too-many-purges"))
    check_match("an operator's purge is not limited", tenant.admin("POST", "/purges", {}).status, 202)
    tenant.admin("DELETE", "/signing-pairs/" + tenant.pair["id"])
    check_match("urls:sign without a pair", post("urls:sign", source=source).outcome, (409, "signing-pair-missing"))
    check_match("a tenant by name", server.admin("GET", "/tenants/Account").json, {"id": tenant.id})
    check_match("search", server.admin("GET", "/tenants?search=ccoun").json, {"items": [{"id": tenant.id}]})
    check_match("an unknown tenant", server.admin("GET", "/tenants/Nobody/keys").status, 404)
    for _ in range(2):
        server.admin("POST", "/tenants", {"name": "Twin", "plan": "shop"})
    check_match("an ambiguous name", server.admin("GET", "/tenants/Twin").outcome, (409, "name-ambiguous"))


def check_reports(site: Site) -> None:
    """Two conversions, one hit and one original, in the usage report and the invoice preview."""
    tenant = Tenant(site, "Billed")
    tenant.put("photo.png", PHOTO)
    for width in (10, 20, 20):
        tenant.image(f"/w:{width}", "photo.png")
    report = {
        "tenant": tenant.id, "from": str, "to": str, "partial": False, "regions": [{"name": str, "status": "included"}],
        "total": {"responses": 3, "results": 2, "cacheHits": 1, "bytesIn": int, "bytesOut": int, "pixels": int},
        "storage": {"status": "included", "bytes": len(PHOTO), "bytesMax": 1000000, "days": list},
    }
    check_soon("usage-report", lambda: tenant.call("GET", "/v1/account/usage-report").json, report)
    found = tenant.admin("GET", "/usage-report").json
    check_match("a row of the report", found["usage"][0], {"day": str, "region": str, "class": str, "responses": int})
    check_match("a day of storage", found["storage"]["days"][-1], {"day": str, "peakBytes": len(PHOTO)})
    check_match("usage list", site.command("usage", "list", "Billed"), (0, report))
    preview = {"invoices": [{"currency": "EUR", "total": "0.11", "lines": list}], "notes": list}
    check_match("the invoice preview", tenant.call("GET", "/v1/account/invoices/preview").json, preview)
    check_match("invoices preview", site.command("invoices", "preview", "Billed"), (0, preview))
    check_match("no invoices yet", tenant.call("GET", "/v1/account/invoices").json, {"items": []})
    check_match("invoices list", site.command("invoices", "list", "Billed"), (0, []))
    check_match("invoices show of an unknown invoice", site.command("invoices", "show", "Billed", "M00000009")[0], 1)
    check_match("invoices status", site.command("invoices", "status")[0], 0)
    check_match("the billing status", site.server.admin("GET", "/billing").outcome, JSON)

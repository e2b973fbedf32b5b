"""The routes of a tenant's account."""
from __future__ import annotations

import datetime
from typing import Dict, List

from client.outcomes import JPEG
from client.samples import STRIPES
from client.site import Site
from client.tenant import Tenant
from harness.checks import check, check_match, check_soon
from harness.images import PHOTO
from harness.polling import wait_for
from harness.web import Response


def check_keys_and_presets(site: Site) -> None:
    tenant = Tenant(site, "Keys")
    account = tenant.call("GET", "/v1/account")
    check(
        "account fields",
        account.status == 200 and {"id", "name", "state", "plan", "limits", "createdAt"} <= set(account.json),
        account,
    )
    created = tenant.call(
        "POST", "/v1/account/keys", {"name": "shop", "scopes": ["convert"], "expiresAt": "2999-01-01T00:00:00Z"}
    )
    check(
        "a key is created",
        created.status == 201 and {"key", "id", "name", "scopes", "createdAt", "expiresAt"} <= set(created.json),
        created,
    )
    key = created.json["key"]

    def convert_status(key: str) -> int:
        return tenant.call("POST", "/v1/images:convert?width=5", PHOTO, key=key).status

    check("the new key can convert immediately", convert_status(key) == 200)
    check("the new key is limited to its scopes", tenant.call("GET", "/v1/jobs", key=key).error_code == "scope-missing")
    rotated = tenant.call("POST", f"/v1/account/keys/{created.json['id']}:rotate?overlapSeconds=600")
    check(
        "after rotation, the old and the new key are both valid",
        rotated.status == 201 and convert_status(key) == 200 and convert_status(rotated.json["key"]) == 200,
        rotated,
    )
    check(
        "a key is revoked",
        tenant.call("DELETE", "/v1/account/keys/" + created.json["id"]).status == 204
        and wait_for(lambda: convert_status(key) == 401, 10),
    )
    check(
        "keys are listed",
        {created.json["id"], rotated.json["id"]}
        <= {item["id"] for item in tenant.call("GET", "/v1/account/keys").json["items"]},
    )
    pair = tenant.call("POST", "/v1/account/signing-pairs")
    check("a signing pair is created", pair.status == 201 and {"id", "key", "salt"} <= set(pair.json), pair)
    check(
        "a signing pair is imported",
        tenant.call("PUT", "/v1/account/signing-pairs/own", {"key": "ab" * 16, "salt": "cd" * 16}).status == 200,
    )
    check(
        "signing pairs are listed",
        {pair.json["id"], "own"}
        <= {item["id"] for item in tenant.call("GET", "/v1/account/signing-pairs").json["items"]},
    )
    check("a signing pair is deleted", tenant.call("DELETE", "/v1/account/signing-pairs/own").status == 204)
    if_match = {"If-Match": tenant.call("GET", "/v1/account/presets").headers["etag"]}
    presets = {"presets": {"thumb": "width=100&format=webp"}}
    check(
        "presets",
        tenant.call("PUT", "/v1/account/presets", presets, if_match).status == 200
        and tenant.call("GET", "/v1/account/presets").json == presets,
    )
    check(
        "a change with a stale ETag is rejected",
        tenant.call("PUT", "/v1/account/presets", presets, if_match).error_code == "changed-meanwhile",
    )
    check(
        "a change without If-Match is rejected",
        tenant.call("PUT", "/v1/account/presets", presets).error_code == "match-required",
    )


def check_account(site: Site) -> None:
    """whoami, signing and explaining URLs, names in place of IDs, and purges."""
    tenant, server = Tenant(site, "Account"), site.server
    tenant.put("a b.png", STRIPES)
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
        "the explained transform", tenant.call("POST", "/v1/images:convert?" + explained["transform"], STRIPES).size,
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

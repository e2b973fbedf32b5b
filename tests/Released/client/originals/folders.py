"""Folders, conditions and scopes."""
from __future__ import annotations

import base64
import datetime
import email.utils
import hashlib
import json
import urllib.parse
from typing import Any, List, Tuple

from client.outcomes import ABSENT, BAD, UNMET
from client.samples import LOCATED, LOGO, PLACE, STRIPES, TALL
from client.site import Site
from client.tenant import Tenant
from harness.api import original_url, sha256
from harness.checks import check_match, check_soon
from harness.polling import wait_for
from harness.web import parse_json


def check_folders(site: Site) -> None:
    """Folders, search, copies, moves, uploads from a URL and deletions by prefix."""
    tenant, red = Tenant(site, "Folders"), "original:///shoes/red.png"
    for path in ("logo.png", "shoes/red.png", "shoes/kids/red 2.png", "shoes/kids/blue.png", "shoestring.png"):
        tenant.put(path, STRIPES)
    listings: List[Tuple[str, List[str], List[str]]] = [
        ("delimiter=/", ["logo.png", "shoestring.png"], ["shoes/"]),
        ("prefix=shoes/&delimiter=/", ["shoes/red.png"], ["shoes/kids/"]), ("prefix=none/&delimiter=/", [], []),
    ]
    for query, paths, subfolders in listings:
        expected = {"originals": [{"path": path} for path in paths], "folders": subfolders, "next": None}
        check_match(f"list {query}", tenant.call("GET", "/v1/originals?" + query).json, expected)
    check_match("search", tenant.paths("search=red"), ["shoes/kids/red 2.png", "shoes/red.png"])
    copied = tenant.action("copy", source=red, path="sale/a.png")
    check_match(
        "copy", (copied.status, copied.json), (201, {"path": "sale/a.png", "sha256": sha256(STRIPES), "width": 320}),
    )
    check_match("a copy does not replace", tenant.action("copy", source=red, path="logo.png").outcome, UNMET)
    tenant.put("sale/b.png", LOGO)
    check_match("copy with overwrite", tenant.action("copy", source=red, path="sale/b.png", overwrite=True).status, 200)
    check_match("a move does not replace", tenant.action("move", source=red, path="logo.png").outcome, UNMET)
    moved = tenant.action("move", source=red, path="sale/c.png")
    check_match("move", (moved.status, moved.json), (201, {"source": "original:///sale/c.png"}))
    check_match("after a move", (tenant.get("shoes/red.png").outcome, tenant.get("sale/c.png").body), (ABSENT, STRIPES))
    check_match("a move of a missing original", tenant.action("move", source=red, path="d.png").outcome, ABSENT)
    url = site.stub.put("/tall.png", TALL)
    check_match(
        "a copy of a source that is not allowed", tenant.action("copy", source=url, path="t.png").status // 100, 4,
    )
    site.command("sources", "add", "Folders", site.stub.base)
    site.command("originals", "directories", "add", "Folders", "local:///shop/")
    local = "local:///shop/logo.png"
    check_soon("a copy from a directory", lambda: tenant.action("copy", source=local, path="l.png").json, {"width": 20})
    check_match("a copy from a URL", tenant.action("copy", source=url, path="t.png").json, {"sha256": sha256(TALL)})
    deleted = tenant.action("delete-prefix", prefix="shoes/")
    check_match("delete-prefix", (deleted.status, deleted.json), (200, {"deleted": 2, "more": False}))
    check_match("the paths after delete-prefix", tenant.paths("prefix=shoes"), ["shoestring.png"])
    check_match("an empty prefix", tenant.action("delete-prefix", prefix="").outcome, BAD)
    for source, size in (("original:///t.png", (10, 20)), (local, (10, 5)), (url, (10, 20))):
        query = urllib.parse.urlencode({"source": source})
        check_match(
            f"sources:convert of {source[:8]}", tenant.call("GET", f"/v1/sources:convert?{query}&width=10").size, size,
        )
    check_match("sources:info", tenant.call("GET", "/v1/sources:info?source=original:///t.png").json, {"width": 100})
    job = tenant.call("POST", "/v1/jobs", {"source": local, "transform": "width=10"}).json
    finished = {"state": "succeeded", "sourceName": str, "results": [{"width": 10}]}
    check_soon("a job from a directory", lambda: tenant.call("GET", job["statusHref"]).json, finished)


def check_conditions(site: Site) -> None:
    """Digests, conditions, retries, the removal of locations, and the log of replacements and deletions."""
    tenant, mismatched = Tenant(site, "Conditions"), (400, "digest-mismatch")
    for header, algorithm, form in [
        ("Content-Digest", "sha256", "sha-256=:{}:"), ("Content-Digest", "sha512", "sha-512=:{}:"),
        ("Content-MD5", "md5", "{}"),
    ]:
        digest = {header: form.format(base64.b64encode(hashlib.new(algorithm, LOGO).digest()).decode())}
        found = tenant.put(algorithm, TALL, digest).outcome, tenant.put(algorithm, LOGO, digest).status
        check_match(f"{header} with {algorithm}", found, (mismatched, 201))
    first = tenant.put("a.png", LOGO).json
    check_match("identical bytes keep the original", tenant.put("a.png", LOGO).json, first)
    for days, status in ((-1, 412), (1, 200)):
        since = email.utils.format_datetime(site.now() + datetime.timedelta(days=days), usegmt=True)
        replaced = tenant.put("a.png", TALL, {"If-Unmodified-Since": since})
        check_match(f"If-Unmodified-Since, {days:+} day", replaced.status, status)
    statuses = [tenant.put("b.png", LOGO, {"If-None-Match": "*", "Idempotency-Key": key}).status for key in "112"]
    check_match("Idempotency-Key", statuses, [201, 200, 412])
    tenant.put("located.png", LOCATED)
    tenant.call("PUT", "/v1/originals/upload.png?removeLocation=true", LOCATED)
    tenant.action("copy", source="original:///located.png", path="copy.png", removeLocation=True)
    for path, has_location in {"located.png": True, "upload.png": False, "copy.png": False}.items():
        stored = tenant.get(path)
        check_match(f"the location in {path}", (stored.size, PLACE in stored.body), ((40, 30), has_location))
    tenant.action("move", source="original:///b.png", path="c.png")
    tenant.call("DELETE", original_url("c.png"))

    def logged() -> List[Any]:
        lines = map(parse_json, site.server.stderr().splitlines())
        return [line for line in lines if line.get("EventId") == 3164 and tenant.id in json.dumps(line)]

    fields = {"Tenant": tenant.id, "Hash": sha256(LOGO), "Key": str}
    check_soon("event 3164", logged, [
        {"EventId": 3164, "State": {**fields, "Action": action, "Path": path}}
        for action, path in (("replaced", "a.png"), ("moved", "b.png"), ("deleted", "c.png"))
    ])


def check_scopes(site: Site) -> None:
    """The three parts of the `jobs` scope."""
    tenant = Tenant(site, "Scopes")
    names = ["originals:read", "originals:write", "originals:delete"]
    keys = [tenant.new_key(name[10:], [name]) for name in names]
    code, created = site.command("keys", "create", "Scopes", "--name", "all", "--scopes", ",".join(names))
    check_match("keys create with the three scopes", (code, created), (0, {"scopes": names}))
    keys.append(created["key"])
    wait_for(lambda: site.server.get("/v1/originals", key=keys[3]).status == 200)
    move = {"source": "original:///a.png", "path": "b.png", "overwrite": True}
    # The statuses for the keys that can read, write, delete, and do all three.
    for method, path, body, statuses in [
        ("GET", "/v1/originals", None, [200, 403, 403, 200]),
        ("GET", "/v1/originals/a.png", None, [200, 403, 403, 200]),
        ("PUT", "/v1/originals/a.png", TALL, [403, 200, 403, 200]),
        ("DELETE", "/v1/originals/a.png", None, [403, 403, 204, 204]),
        ("POST", "/v1/originals:sign-upload", {"path": "a.png"}, [403, 200, 403, 200]),
        ("POST", "/v1/originals:delete-prefix", {"prefix": "x"}, [403, 403, 200, 200]),
        ("POST", "/v1/originals:move", move, [403, 403, 403, 201]), ("GET", "/v1/jobs", None, [403] * 4),
    ]:
        found = []
        for key in keys:
            tenant.put("a.png", LOGO)
            found.append(site.server.call(method, path, body, key=key).status)
        check_match(f"scopes of {method} {path}", found, statuses)

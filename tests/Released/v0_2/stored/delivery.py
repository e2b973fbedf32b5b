"""Image URLs that were signed for the release, and the cache entries that the release wrote."""
from __future__ import annotations

import os
import shutil
import urllib.parse
from typing import Any

from harness.checks import check_equal, check_eventually
from harness.server import Server
from harness.signing import sign


def check_purges(server: Server, expected: Any) -> None:
    """Checks that the stored cache entries are found by tenant, source and tag."""
    for query, count in expected["purges"]:
        check_equal(f"purge {query}", server.purge(urllib.parse.urlencode(query)).json.get("purged"), count)


def check_urls(server: Server, expected: Any) -> None:
    for label, url in expected["urls"].items():
        response = server.get(url["path"], url.get("headers"))
        if not check_equal(f"URL ({label}), outcome", response.outcome, tuple(url["outcome"])):
            continue
        if "size" in url:
            check_equal(f"URL ({label}), size", response.size, tuple(url["size"]))
        for field, value in url.get("json", {}).items():
            check_equal(f"URL ({label}), {field}", response.json.get(field), value)
    for label, pair in expected["pairs"].items():
        tenant_id = expected["tenants"][pair["tenant"]]["id"]
        response = server.get(f"/t/{tenant_id}" + sign(pair, f"/w:16/plain/local:///{pair['tenant']}/photo.png"))
        check_equal(f"a new URL signed with a stored pair ({label})", response.outcome, tuple(pair["outcome"]))


def check_invalidation(server: Server, expected: Any) -> None:
    """Checks that responses follow a change of the source file and a change of the tenant's state."""
    change, originals = expected["change"], os.path.join(server.data, "originals")
    shutil.copyfile(os.path.join(originals, change["replacement"]), os.path.join(originals, change["file"]))
    check_equal("a cached image whose source was replaced", server.get(change["path"]).size, tuple(change["size"]))
    server.manage("POST", f"/admin/v1/tenants/{expected['tenants']['cedar']['id']}:resume")
    path = expected["urls"]["suspended tenant"]["path"]
    check_eventually("an image of a resumed tenant", lambda: server.get(path).status, 200)

"""Stored originals and signed upload URLs."""
from __future__ import annotations

import os
import time
import urllib.parse
from typing import Any, List, Optional, Tuple

from harness.api import AdminServer, original_url, sha256
from harness.checks import check_match
from harness.images import striped_png
from harness.polling import wait_for
from harness.program import Program
from harness.web import Headers
from v0_3.stored.records import compare


def check_library(server: AdminServer, fixture: Any, name: str) -> None:
    """A tenant's listing in pages, and the bytes of every original."""
    key, expected, listed, cursor = fixture["keys"][name], fixture["originals"][name], [], ""
    for _ in range(len(expected) + 1):
        page = server.get("/v1/originals?limit=37" + cursor, key=key).json
        listed += page.get("originals", [])
        if not page.get("next"):
            break
        cursor = "&cursor=" + urllib.parse.quote(page["next"])
    totals = {"storedCount": len(expected), "storedBytes": sum(original["bytes"] for original in expected)}
    check_match(f"originals of {name}, totals", page, totals)
    check_match(f"originals of {name}, listing", listed, expected)
    for original in expected:
        response = server.get(original_url(original["path"]), key=key)
        check_match(
            f"original {original['path']} of {name}",
            [*response.outcome, sha256(response.body), response.headers.get("etag")],
            [200, original["contentType"], original["sha256"], original["etag"]],
        )


def check_originals(server: AdminServer, fixture: Any) -> None:
    for name in ("acme", "birch"):
        check_library(server, fixture, name)


def check_upload_urls(server: AdminServer, fixture: Any) -> None:
    """The release's upload URLs are still understood: they work, or are rejected for the right reason."""
    for label, expected in fixture["uploadUrls"].items():
        response = server.call("PUT", expected["path"], striped_png(40, 30, level=0))
        compare(f"upload URL {label}", response, expected)


def check_writes(server: AdminServer, fixture: Any) -> None:
    """The release's index accepts changes, its ETags are valid conditions, and its byte count applies to limits."""
    key, image, change = fixture["keys"]["acme"], striped_png(50, 100), fixture["change"]
    before = server.get("/v1/originals?limit=1", key=key).json
    url, old = original_url(change["original"]["path"]), change["original"]
    changes: List[Tuple[str, str, str, Optional[bytes], Headers, int]] = [
        ("create over a stored original", "PUT", url, image, {"If-None-Match": "*"}, 412),
        ("replace with the stored ETag", "PUT", url, image, {"If-Match": old["etag"]}, 200),
        ("create among the stored originals", "PUT", "/v1/originals/many/070a.png", image, {"If-None-Match": "*"}, 201),
        ("delete a stored original", "DELETE", original_url(change["deleted"]["path"]), None, {}, 204),
    ]
    for label, method, path, body, condition, status in changes:
        check_match(label, server.call(method, path, body, condition, key).status, status)
    added = 2 * len(image) - old["bytes"] - change["deleted"]["bytes"]
    totals = {"storedBytes": before.get("storedBytes", 0) + added, "storedCount": before.get("storedCount")}
    check_match("totals after the changes", server.get("/v1/originals?limit=1", key=key).json, totals)
    check_match("a cached result of the replaced original", server.get(change["replacedUrl"]).size, change["size"])
    check_match("a cached result of the deleted original", server.get(change["deletedUrl"]).status, 404)
    over = server.call("PUT", "/v1/originals/more.png", image, key=fixture["keys"]["birch"])
    check_match("an upload to a tenant that is at its limit", over.outcome, (403, "storage-limit-exceeded"))


def check_resumed(server: AdminServer, fixture: Any) -> None:
    """A suspended tenant, and a deleted one in its grace period, still have their originals."""
    for name in ("cedar", "dogwood"):
        check_match(f"resume {name}", server.admin("POST", f"/tenants/{fixture['tenants'][name]}:resume").status, 200)
        wait_for(lambda: server.get("/v1/originals", key=fixture["keys"][name]).status == 200)
        check_library(server, fixture, name)


def check_cleanup(program: Program, data: str, fixture: Any) -> None:
    """Removing the release's replaced files and outdated index nodes leaves every current original intact."""
    flags = ("--images", os.path.join(data, "sources"))
    server = AdminServer(program, data, *flags, env={"Edge__Originals__SweepInterval": "00:00:01"})
    time.sleep(8)
    check_match("exit code after the cleanup", server.stop(), 0)
    server = AdminServer(program, data, *flags)
    check_originals(server, fixture)
    server.stop()

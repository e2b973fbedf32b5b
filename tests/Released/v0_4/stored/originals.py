"""Stored originals, their scopes, upload URLs and retries."""
from __future__ import annotations

import base64
from typing import Any

from harness.api import AdminServer, original_url
from harness.checks import check_match
from harness.images import striped_png
from v0_3.stored.originals import check_library
from v0_3.stored.records import compare


def check_originals(server: AdminServer, fixture: Any) -> None:
    for name in fixture["originals"]:
        check_library(server, fixture, name)


def check_scopes(server: AdminServer, fixture: Any) -> None:
    """Each stored key has its own kind of access to originals, and no other."""
    url, keys = original_url("scopes.png"), fixture["keys"]
    for method, body, owner, status in [
        ("PUT", striped_png(8, 8), "writer", 201), ("GET", None, "reader", 200), ("DELETE", None, "deleter", 204),
    ]:
        for name in sorted({"reader", "writer", "deleter"} - {owner}):
            check_match(f"{method} as {name}", server.call(method, url, body, key=keys[name]).status, 403)
        check_match(f"{method} as {owner}", server.call(method, url, body, key=keys[owner]).status, status)


def check_upload_urls(server: AdminServer, fixture: Any) -> None:
    """The release's upload URLs keep their restrictions, and a used one stays used."""
    for expected in fixture["uploads"]:
        response = server.call("PUT", expected["path"], base64.b64decode(expected["body"]), expected.get("request"))
        compare(f"upload URL {expected['about']}", response, expected)
    stored = server.get(original_url(fixture["located"]["path"]), key=fixture["keys"]["acme"])
    has_location = fixture["located"]["text"].encode() in stored.body
    check_match("removeLocation of an upload URL", [stored.status, has_location], [200, False])


def check_retries(server: AdminServer, fixture: Any) -> None:
    """A write that the release completed can be repeated with its Idempotency-Key, but not with another one."""
    for expected in fixture["retries"]:
        body = expected.get("fields") or base64.b64decode(expected["body"])
        response = server.call(expected["method"], expected["path"], body, expected["request"], fixture["keys"]["acme"])
        compare(expected["about"], response, expected)

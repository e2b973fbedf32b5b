"""The trashes, their periods and their bounds."""
from __future__ import annotations

import urllib.parse
from typing import Any, List

from harness.api import AdminServer, original_url, sha256
from harness.checks import check_match, check_soon
from harness.images import striped_png


def list_entries(server: AdminServer, key: str) -> List[Any]:
    """Returns all entries of a trash, from small pages."""
    entries, cursor = [], ""
    for _ in range(100):
        page = server.get("/v1/originals:trash?limit=3" + cursor, key=key).json
        entries += page["entries"]
        if not page["next"]:
            break
        cursor = "&cursor=" + urllib.parse.quote(page["next"])
    return entries


def check_periods(server: AdminServer, fixture: Any) -> None:
    for name, seconds in fixture["periods"].items():
        page = server.get("/v1/originals:trash", key=fixture["keys"][name]).json
        check_match(f"the period of {name}", page, {"keepSeconds": seconds})


def check_expiry(server: AdminServer, fixture: Any) -> None:
    """The cleanup finds the entry that expired while no server was running. It must leave the other trashes alone."""
    check_soon("the expired entry leaves", lambda: list_entries(server, fixture["keys"]["cedar"]), [])


def check_peak(server: AdminServer, fixture: Any) -> None:
    """A trash above 32 MiB whose tenant has deleted everything is bound by the peak of an earlier day."""
    key, url = fixture["keys"]["birch"], original_url("peak.png")
    check_match("another upload", server.call("PUT", url, striped_png(8, 8), key=key).status, 201)
    check_match("another deletion", server.call("DELETE", url, key=key).status, 204)
    check_match("the older entries stay", list_entries(server, key)[1:], fixture["trash"]["birch"])
    server.call("POST", "/v1/originals:empty-trash", {"prefix": "peak.png"}, key=key)


def check_trash(server: AdminServer, fixture: Any) -> None:
    """Every entry is listed, and is restored with its bytes."""
    for name, expected in fixture["trash"].items():
        key = fixture["keys"][name]
        totals = {"trashCount": len(expected), "trashBytes": sum(entry["original"]["bytes"] for entry in expected)}
        check_match(f"trash of {name}, totals", server.get("/v1/originals:trash", key=key).json, totals)
        check_match(f"trash of {name}, listing", list_entries(server, key), expected)
        for entry in expected:
            path = f"restored/{entry['id']}.png"
            restored = server.call("POST", "/v1/originals:restore", {"id": entry["id"], "path": path}, key=key)
            found = [restored.status, sha256(server.get(original_url(path), key=key).body)]
            check_match(f"restore {entry['original']['path']} of {name}", found, [201, entry["original"]["sha256"]])

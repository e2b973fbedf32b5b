"""Image URLs, cached results and purges."""
from __future__ import annotations

import urllib.parse
from typing import Any

from harness.api import AdminServer
from harness.checks import check_match
from harness.polling import wait_for
from v0_3.stored.records import compare


def check_purges(server: AdminServer, fixture: Any) -> None:
    """A purge that the release stored while its edge was down is applied, and the applied ones are not repeated."""
    acme, marker = fixture["tenants"]["acme"], fixture["purges"]["marker"]
    check_match("a new result is cached", wait_for(lambda: server.get(marker).is_hit), True)
    check_match("a new purge", server.admin("POST", f"/tenants/{acme}/purges", {"tag": "marker"}).status, 202)
    # Purges are applied in order, so the release's last one has been applied when the new one has.
    check_match("a new purge is applied", wait_for(lambda: not server.get(marker).is_hit), True)
    for label, (query, count) in fixture["purges"]["counts"].items():
        response = server.purge(urllib.parse.urlencode(query))
        check_match(f"cached results {label}", [response.status, response.json], [200, {"purged": count}])


def add_info_option(server: AdminServer, fixture: Any, path: str) -> str:
    """Follows the upgrade step for a signed info URL without an option, whose signature also covers the image."""
    check_match("info without an option", server.get(path).status, 404)
    acme, source = fixture["tenants"]["acme"], path[path.index("/plain/"):]
    body = {"url": f"/t/{acme}/info/unsafe/size:1{source}"}
    return str(server.admin("POST", f"/tenants/{acme}/urls:sign", body).json["path"])


def check_urls(server: AdminServer, fixture: Any) -> None:
    """URLs that were in use at the time of the release. Most of them have a cached result."""
    for label, expected in fixture["urls"].items():
        path = add_info_option(server, fixture, expected["path"]) if label == "info" else expected["path"]
        compare(label, server.get(path, expected.get("request")), expected)

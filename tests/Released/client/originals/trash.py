"""The trash."""
from __future__ import annotations

from typing import Any, Dict, Set

from client.samples import FIRST, SECOND, THIRD
from client.site import Site
from client.tenant import Tenant
from harness.api import original_url, sha256
from harness.checks import check_match
from harness.polling import wait_for
from harness.web import parse_json


def check_trash(site: Site) -> None:
    """The five routes of the trash, their scopes and their log events."""
    tenant = Tenant(site, "Trash")
    for image in (FIRST, SECOND, THIRD):
        tenant.put("shoes/a.png", image)
    tenant.put("b.png", FIRST)
    tenant.call("DELETE", original_url("b.png"))
    page = tenant.trash()
    times: Dict[str, Any] = {"id": str, "deletedAt": str, "expiresAt": str}
    versions = [("deleted", "b.png", FIRST), ("replaced", "shoes/a.png", SECOND), ("replaced", "shoes/a.png", FIRST)]
    check_match("the trash", page, {
        "entries": [
            {**times, "reason": reason, "original": {"path": path, "sha256": sha256(image)}}
            for reason, path, image in versions
        ],
        "next": None, "keepSeconds": 604800, "trashCount": 3, "trashBytes": 2 * len(FIRST) + len(SECOND),
    })
    deleted, second, first = page["entries"]
    past, future = "2000-01-01T00:00:00Z", "2999-01-01T00:00:00Z"
    for query, entries in {
        "prefix=shoes/": [second, first], f"since={future}": [], f"until={past}": [],
        "cursor=" + tenant.trash("limit=2")["next"]: [first],
    }.items():
        check_match("the trash with " + query.partition("=")[0], tenant.trash(query)["entries"], entries)
    check_match(
        "a restore does not replace", tenant.action("restore", id=first["id"]).outcome, (412, "precondition-failed"),
    )
    restored = tenant.action("restore", id=deleted["id"], path="c.png")
    check_match("restore", (restored.status, restored.json, tenant.get("c.png").body), (201, {"path": "c.png"}, FIRST))
    check_match("a restored entry", tenant.action("restore", id=deleted["id"]).outcome, (404, "trash-entry-not-found"))
    skipped = {"id": second["id"], "path": "shoes/a.png", "code": "precondition-failed"}
    check_match(
        "restore-prefix", tenant.action("restore-prefix", prefix="shoes/").json, {"restored": 0, "skipped": [skipped]},
    )
    result = tenant.action("restore-prefix", prefix="shoes/", since=past, until=future, overwrite=True).json
    check_match(
        "restore-prefix to a time", (result, tenant.get("shoes/a.png").body), ({"restored": 1, "next": None}, FIRST),
    )
    result = tenant.action("restore", id=second["id"], overwrite=True)
    check_match("restore with overwrite", (result.status, tenant.get("shoes/a.png").body), (200, SECOND))
    check_match("empty-trash without a selection", tenant.action("empty-trash").outcome, (400, "bad-parameter"))
    newest = tenant.trash()["entries"][0]["id"]
    check_match("empty-trash of one entry", tenant.action("empty-trash", id=newest).json, {"deleted": 1})
    check_match("empty-trash", tenant.action("empty-trash", all=True).json, {"deleted": 1, "next": None})
    check_match(
        "the longest period", tenant.action("configure-trash", keepSeconds=2592000).json, {"keepSeconds": 2592000},
    )
    tenant.action("configure-trash", keepSeconds=0)
    tenant.call("DELETE", original_url("c.png"))
    check_match("a period of 0", tenant.trash(), {"entries": [], "keepSeconds": 0})
    keys = [tenant.new_key(name, ["originals:" + name]) for name in ("read", "write", "delete")]
    for method, action, body, statuses in [
        ("GET", "trash", None, [200, 403, 403]), ("POST", "restore-prefix", {"prefix": "x"}, [403, 403, 403]),
        ("POST", "empty-trash", {"all": True}, [403, 403, 200]),
        ("POST", "configure-trash", {"keepSeconds": 0}, [403, 403, 200]),
    ]:
        found = [site.server.call(method, "/v1/originals:" + action, body, key=key).status for key in keys]
        check_match(f"scopes of {action}", found, statuses)
    both = tenant.new_key("both", ["originals:read", "originals:write"])
    restored = tenant.call("POST", "/v1/originals:restore-prefix", {"prefix": "x"}, key=both)
    check_match("restore-prefix with the read and write scopes", restored.status, 200)

    def events() -> Set[int]:
        return {line.get("EventId") for line in map(parse_json, site.server.stderr().splitlines())}

    check_match("events 3190 and 3191", wait_for(lambda: events() >= {3190, 3191}), True)

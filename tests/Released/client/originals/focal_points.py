"""Focal points."""
from __future__ import annotations

from typing import Any

from client.outcomes import ABSENT, BAD
from client.samples import FILES, LEFT, LOGO, RIGHT, WHOLE
from client.site import Site
from client.tenant import Tenant
from harness.api import original_url
from harness.checks import check_match, check_soon
from harness.pixels import describe_png
from harness.web import Response, parse_json


def check_focal_points(site: Site) -> None:
    """A point applies to crops without a gravity, and follows its original."""
    tenant, point = Tenant(site, "Focus"), {"x": 0.9, "y": 0.5}

    def focus(path: str, value: Any) -> Response:
        return tenant.action("set-focal-point", path=path, focalPoint=value)

    def check_crop(label: str, path: str, corners: str, options: str = "") -> None:
        cropped = tenant.image("/rs:fill:20:40" + options, path)
        check_match(label, describe_png(cropped), {"size": [20, 40], "corners": corners})

    def command(*arguments: str) -> str:
        return tenant.check_command("focus", "c.png", *arguments, paths=["b.png", "c.png"]).strip()

    stored = tenant.put("a.png", FILES["q.png"]).json
    check_crop("a crop without a point", "a.png", WHOLE)
    original = {"etag": stored["etag"], "sha256": stored["sha256"], "focalPoint": point}
    check_match("set-focal-point", focus("a.png", point).json, original)
    check_match("the listing", tenant.call("GET", "/v1/originals").json, {"originals": [original]})
    check_crop("the same URL has the new crop", "a.png", RIGHT)
    check_crop("a gravity overrides the point", "a.png", LEFT, "/g:we")
    check_crop("so does the center", "a.png", WHOLE, "/g:ce")
    job = {"source": "original:///a.png", "transform": "width=20&height=40&fit=cover"}
    result = tenant.call("POST", "/v1/jobs", job).json["href"] + "/result"
    check_soon("a job", lambda: describe_png(tenant.call("GET", result)), {"corners": RIGHT})
    check_match("a point outside the image", focus("a.png", {"x": 1.5, "y": 0}).outcome, BAD)
    check_match("a missing original", focus("none.png", point).outcome, ABSENT)
    tenant.action("copy", source="original:///a.png", path="b.png")
    tenant.action("move", source="original:///a.png", path="c.png")
    tenant.call("DELETE", original_url("c.png"))
    tenant.action("restore-prefix", prefix="c.png")
    check_crop("the point follows a copy", "b.png", RIGHT)
    check_crop("the point follows a move and the trash", "c.png", RIGHT)
    check_match("null removes the point", focus("b.png", None).json, {"path": "b.png", "focalPoint": None})
    focus("b.png", point)
    check_match("other bytes remove the point", tenant.put("b.png", LOGO).json, {"path": "b.png", "focalPoint": None})
    command("0.1,0.5")
    check_match("originals focus", command(), "0.1,0.5")
    check_match("originals focus --json", parse_json(command("--json")), {"focalPoint": {"x": 0.1, "y": 0.5}})
    check_crop("the command's point", "c.png", LEFT)
    command("none")
    check_crop("the crop is centered again", "c.png", WHOLE)

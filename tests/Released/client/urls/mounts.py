"""thumbor's filters, and mounts that restrict their URLs."""
from __future__ import annotations

from client.samples import STRIPES
from client.site import Site
from client.tenant import Tenant
from harness.checks import check_match, check_soon
from harness.pixels import check_image

THUMBOR = {
    "/th/unsafe/filters:round_corner(20,0,0,255)/red.png": ((120, 80), {(1, 1): "blue", (60, 40): "red"}),
    "/th/unsafe/filters:rgb(-100,0,100)/red.png": ((120, 80), {(60, 40): "blue"}),
    "/th/unsafe/fit-in/120x120/filters:fill(auto)/red.png": ((120, 120), {(60, 5): "red"}),
    "/th/unsafe/fit-in/120x120/filters:fill(blur)/red.png": ((120, 120), {(60, 5): "red"}),
    "/th/unsafe/fit-in/40x60/filters:fill(blue)/clear.png": ((40, 60), {(20, 2): "blue", (20, 30): "transparent"}),
    "/th/unsafe/fit-in/40x60/filters:fill(blue,true)/clear.png": ((40, 60), {(20, 30): "blue"}),
    "/imagor/unsafe/fit-in/40x60/filters:fill(blue)/clear.png": ((40, 60), {(20, 30): "blue"}),
    "/imagor/unsafe/filters:invert()/red.png": ((120, 80), {(60, 40): "cyan"}),
    "/th/unsafe/filters:watermark(blue.png,0,0,0):watermark(blue.png,110,70,0)/red.png":
        ((120, 80), {(5, 5): "blue", (115, 75): "blue", (60, 40): "red"}),
}


def check_mounts(site: Site) -> None:
    server = site.server
    for path, (size, colors) in THUMBOR.items():
        check_image(path, server.get(path), size, colors)
    for path, status in {
        "/imagor/unsafe/filters:expire(1000)/red.png": 400,
        "/imagor/unsafe/filters:expire(99999999999999)/red.png": 200,
        "/cdn-cgi/image/width=0,height=40.5/red.png": 200, "/cdn-cgi/image/width=40,onerror=redirect/notes.txt": 307,
        "/strict/cdn-cgi/image/width=80/red.png": 200,
        "/strict/cdn-cgi/image/width=40,height=40,fit=cover/red.png": 200,
        "/strict/cdn-cgi/image/width=40,height=40,fit=pad/red.png": 400,
        "/strict/cdn-cgi/image/width=80,blur=5/red.png": 400, "/img/unsafe/w:80/plain/red.png": 200,
        "/img/unsafe/rs:fill:40:40/plain/red.png": 200,
    }.items():
        check_match(path, server.get(path).status, status)
    for path in (
        "/strict/cdn-cgi/image/width=80/shop/./logo.png", "/img/unsafe/rs:fit:40:40/plain/red.png",
        "/img/unsafe/w:80/bl:2/plain/red.png", "/img/unsafe/w:80/plain/red.png%3Fv=2",
    ):
        check_match(f"{path} is rejected", server.get(path).status // 100, 4)
    for options in ("width=20", "format=svg"):
        drawing = server.get(f"/cdn-cgi/image/{options}/drawing.svg")
        check_match(f"an SVG with {options}", drawing.outcome, (200, "image/svg+xml"))
    tenant = Tenant(site, "Mounts")
    code, _ = site.command(
        "dialects", "put", "Mounts", "thumbor", "--base-url", "original:///", "--sources", "original:///public/",
        "--allow-unsigned", "--sizes", "40", "--options", "size,smart", "--plain-sources", "--ignore-smart",
        "--imagor-filters",
    )
    mount = {
        "sources": ["original:///public/"], "options": ["size", "smart"], "plainSources": True, "ignoreSmart": True,
        "imagorFilters": True,
    }
    check_match("dialects put", (code, tenant.call("GET", "/v1/account/dialects").json), (0, {"dialects": [mount]}))
    for path in ("public/a.png", "private.png"):
        tenant.put(path, STRIPES)
    check_soon("a mount's sources", lambda: server.get(f"/t/{tenant.id}/unsafe/40x0/public/a.png").size, (40, 25))
    check_match("outside a mount's sources", server.get(f"/t/{tenant.id}/unsafe/40x0/private.png").status // 100, 4)

"""URL syntax, signatures and response headers."""
from __future__ import annotations

from client.outcomes import BAD_SIGNATURE, JPEG, PNG, WEBP
from client.settings import PAIR
from client.site import PHOTO_SOURCE, Site
from client.urls.options import spellings
from harness.checks import check, check_equal
from harness.signing import base64url, sign
from harness.web import request


def check_responses(site: Site) -> None:
    path, server = "/w:50" + PHOTO_SOURCE, site.server
    response = site.get(path)
    for header, value in {
        "cache-control": "public, max-age=3600", "content-disposition": 'inline; filename="photo.png"',
        "x-content-type-options": "nosniff", "content-length": str(len(response.body)), "vary": None,
        "cross-origin-resource-policy": "cross-origin", "access-control-allow-origin": None,
    }.items():
        check_equal(f"header {header}", response.headers.get(header), value)
    check_equal("the lifetime of a URL with a version", site.image("cb:2", "photo.png").max_age, 31536000)
    check("Content-Security-Policy blocks scripts", "sandbox" in response.headers.get("content-security-policy", ""))
    check_equal("If-None-Match", site.get(path, {"If-None-Match": response.headers["etag"]}).status, 304)
    check_equal(
        "If-Modified-Since", site.get(path, {"If-Modified-Since": response.headers["last-modified"]}).status, 304
    )
    head = request(server.base, "HEAD", sign(PAIR, path))
    check_equal("HEAD", (head.outcome, head.headers.get("content-length")), (PNG, str(len(response.body))))
    check_equal("OPTIONS", request(server.base, "OPTIONS", sign(PAIR, path)).status, 204)
    for option in spellings("filename|fn:my%20card") + ["fn:" + base64url("my card") + ":1"]:
        check_equal(
            option,
            site.image(option, "photo.png").headers.get("content-disposition"),
            'inline; filename="my card.png"',
        )
    for option in spellings("return_attachment|att:1"):
        check_equal(
            option,
            site.image(option, "photo.png").headers.get("content-disposition"),
            'attachment; filename="photo.png"',
        )
    cache_control = site.image(f"exp:{int(site.program.clock.now()) + 600}", "photo.png").headers["cache-control"]
    check("exp shortens max-age", 0 < int(cache_control.split("max-age=")[1]) <= 600, cache_control)
    for option in spellings("fallback_image_url|fiu:" + base64url("local:///logo.png")):
        fallback = site.image(option, "none.png")
        check_equal(
            option, (fallback.status, fallback.size, fallback.headers.get("cache-control")), (200, (20, 10), "no-store")
        )
    encoded = base64url("local:///photo.png")
    sources = {f"/{encoded}": PNG, f"/{encoded[:8]}/{encoded[8:]}.webp": WEBP, PHOTO_SOURCE + "@jpg": JPEG}
    for source, outcome in sources.items():
        check_equal(f"the source as {source}", site.get("/w:50" + source).outcome, outcome)
    check_equal(
        "a URL normalized by a proxy",
        server.get(sign(PAIR, path).replace("w:", "w%3A").replace("///", "/")).outcome,
        PNG,
    )
    check_equal("the query string is ignored", server.get(sign(PAIR, path) + "?v=2").outcome, PNG)
    for invalid in ("/unsafe" + path, sign(PAIR, path).replace("w:50", "w:51")):
        error = server.get(invalid)
        check_equal(
            f"{invalid[:12]}… is rejected",
            (error.outcome, error.headers.get("cache-control")),
            (BAD_SIGNATURE, "no-store"),
        )
    check_equal("40 KB of request headers", site.get(path, {"Cookie": "a=" + "x" * 40000}).outcome, PNG)

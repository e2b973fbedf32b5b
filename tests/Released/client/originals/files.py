"""Storing, reading, replacing and deleting originals."""
from __future__ import annotations

import urllib.parse
from concurrent.futures import ThreadPoolExecutor

from client.outcomes import ABSENT, BAD, JSON, PNG, UNMET, WEBP
from client.samples import COMPOSED, DECOMPOSED, FIRST, LOGO, STRIPES, TALL
from client.site import Site
from client.tenant import Tenant
from harness.api import original_url, sha256
from harness.checks import check_match, check_soon
from harness.images import striped_png

PATHS = [
    "with space.png", "caf\u00e9.png", "cafe\u0301.png", "Case.png", "case.png", "50% off.png", "%41.png", "a%2Fb.png",
    "a+b&c=d?e#f@g", "a", "a/b", ".hidden", "dots../...", "\u5199\u771f/\U0001f45f.png", "x" * 1020,
]
BAD_PATHS = ["a//b", "a/", "a%5Cb", "a%0Ab", "a%FFb", "50%zz", "x" * 1025]


def check_originals(site: Site) -> None:
    """Storing, reading, replacing and deleting."""
    tenant, url, etag = Tenant(site, "Originals"), "/v1/originals/shoes/red.png", f'"{sha256(STRIPES)}"'
    fields = {
        "path": "shoes/red.png", "source": "original:///shoes/red.png", "bytes": len(STRIPES), "etag": etag,
        "sha256": sha256(STRIPES), "format": "png", "contentType": "image/png", "width": 320, "height": 200,
        "modifiedAt": str,
    }
    stored = tenant.call("PUT", url, STRIPES)
    check_match("upload", (stored.status, stored.json, stored.headers), (201, fields, {"etag": etag, "location": url}))
    check_match("upload again", tenant.call("PUT", url, STRIPES).status, 200)
    headers = {"etag": etag, "content-length": str(len(STRIPES)), "accept-ranges": "bytes", "last-modified": str}
    for method, body in (("GET", STRIPES), ("HEAD", b"")):
        response = tenant.call(method, url)
        check_match(method, (response.outcome, response.body, response.headers), (PNG, body, headers))
    part = tenant.call("GET", url, None, {"Range": "bytes=1-3"})
    check_match(
        "Range", (part.status, part.body, part.headers.get("content-range")),
        (206, b"PNG", f"bytes 1-3/{len(STRIPES)}"),
    )
    check_match("Range beyond the end", tenant.call("GET", url, None, {"Range": "bytes=999999-"}).status, 416)
    check_match("GET with If-None-Match", tenant.call("GET", url, None, {"If-None-Match": etag}).status, 304)
    for method, path, condition in [
        ("PUT", url, {"If-None-Match": "*"}), ("PUT", url, {"If-Match": '"0"'}), ("PUT", url + "2", {"If-Match": "*"}),
        ("DELETE", url, {"If-Match": '"0"'}),
    ]:
        check_match(
            f"{method} {condition}", tenant.call(method, path, TALL if method == "PUT" else None, condition).outcome,
            UNMET,
        )
    first = tenant.image("/w:40", "shoes/red.png")
    check_match("image URL", (first.size, first.is_hit, "cache-status" in first.headers), ((40, 25), False, True))
    check_soon("Cache-Status of a hit", lambda: tenant.image("/w:40", "shoes/red.png").is_hit, True)
    check_match("replace with If-Match", tenant.call("PUT", url, TALL, {"If-Match": etag}).status, 200)
    check_match("the URL shows the replacement at once", tenant.image("/w:40", "shoes/red.png").size, (40, 80))
    check_match("delete", tenant.call("DELETE", url).status, 204)
    check_match(
        "the URL of a deleted original", tenant.image("/w:40", "shoes/red.png").outcome, (404, "source-not-found"),
    )
    for method in ("GET", "DELETE"):
        check_match(f"{method} of a deleted original", tenant.call(method, url).outcome, ABSENT)
    form = b'--b\r\nContent-Disposition: form-data; name="file"; filename="a.png"\r\n\r\n' + LOGO + b"\r\n--b--\r\n"
    multipart = tenant.put("form.png", form, {"Content-Type": "multipart/form-data; boundary=b"})
    check_match("multipart upload", multipart.json, {"sha256": sha256(LOGO)})
    check_match(
        "a file that is no image", tenant.put("a.txt", b"This is not an image.").outcome, (415, "unsupported-format"),
    )
    check_match(
        "a truncated image", tenant.put("cut.png", striped_png(64, 64, level=0)[:5000]).outcome, (422, "damaged"),
    )
    with ThreadPoolExecutor(6) as pool:
        racing = pool.map(
            lambda n: tenant.put("race.png", striped_png(n, n), {"If-None-Match": "*"}).status, range(1, 7),
        )
        check_match("only one of six racing uploads creates the path", sorted(racing), [201] + [412] * 5)
    check_match("without a key", site.server.get("/v1/originals").outcome, (401, "key-missing"))
    narrow = tenant.new_key("narrow", ["convert"])
    check_match("without the jobs scope", site.server.get("/v1/originals", key=narrow).status, 403)
    other = Tenant(site, "Neighbor")
    check_match("another tenant's original", other.call("GET", "/v1/originals/form.png").outcome, ABSENT)
    check_match("another tenant's original in a URL", other.image("/w:10", "form.png").status, 404)


def check_paths(site: Site) -> None:
    """Unusual paths, the listing and the storage limit."""
    tenant, total = Tenant(site, "Paths"), 0
    for number, path in enumerate(PATHS, 1):
        image = striped_png(10, number)
        stored = tenant.put("odd/" + path, image)
        total += len(image)
        check_match(
            f"upload to {path[:30]}", (stored.status, stored.json), (201, {"source": "original:///odd/" + path}),
        )
    for number, path in enumerate(PATHS, 1):
        check_match(f"download {path[:30]}", tenant.call("GET", original_url("odd/" + path)).size, (10, number))
        check_match(f"image URL of {path[:30]}", tenant.image("/f:png", "odd/" + path).size, (10, number))
    for path in BAD_PATHS:
        check_match(
            f"upload to {path[:30]}", tenant.call("PUT", "/v1/originals/" + path, LOGO).outcome,
            (400, "bad-original-path"),
        )
    listed, query = [], "limit=4"
    for _ in range(4):
        page = tenant.call("GET", "/v1/originals?" + query).json
        listed += [original["path"] for original in page["originals"]]
        query = "limit=4&cursor=" + urllib.parse.quote(page["next"] or "")
    check_match("the listing, in pages", listed, sorted("odd/" + path for path in PATHS))
    check_match(
        "the last page", page,
        {"next": None, "storedBytes": total, "storedCount": len(PATHS), "storedBytesMax": 1000000},
    )
    by_prefix = tenant.call("GET", "/v1/originals?prefix=odd%2F50%25").json
    check_match(
        "the listing by prefix", by_prefix, {"originals": [{"path": "odd/50% off.png", "width": 10, "height": 6}]},
    )
    check_match("the largest page", tenant.call("GET", "/v1/originals?limit=1000").outcome, JSON)
    check_match("an empty page", tenant.call("GET", "/v1/originals?limit=0").outcome, BAD)
    check_match(
        "tenants change --override", site.command("tenants", "change", "Paths", "--override", "storedBytesMax=100")[0],
        0,
    )
    check_soon("a lower limit", lambda: tenant.call("GET", "/v1/originals").json, {"storedBytesMax": 100})
    check_match("an upload above the limit", tenant.put("more.png", LOGO).outcome, (403, "storage-limit-exceeded"))
    check_match("a smaller replacement above the limit", tenant.put("odd/a", striped_png(1, 1)).status, 200)
    check_match("a deletion above the limit", tenant.call("DELETE", "/v1/originals/odd/a").status, 204)
    site.command("tenants", "change", "Paths", "--override", "storedBytesMax=plan")
    check_soon("the plan's limit again", lambda: tenant.put("more.png", LOGO).status, 201)


def check_previews(site: Site) -> None:
    """Previews, Unicode forms, and the conditions of copies."""
    tenant, preview = Tenant(site, "Previews"), "/v1/originals:preview?path=a.png"
    tenant.put("a.png", striped_png(2000, 1000))
    for query, size in {"": (400, 300), "&size=small": (400, 300), "&size=large": (1600, 800)}.items():
        response = tenant.call("GET", preview + query)
        check_match("preview" + query, (response.outcome, response.size), (WEBP, size))
    check_match("a preview is private", "private" in response.headers.get("cache-control", ""), True)
    check_match(
        "a preview of a missing original", tenant.call("GET", preview + "x").outcome, (404, "original-not-found"),
    )
    check_match(
        "a preview needs convert", site.server.get(preview, key=tenant.new_key("r", ["originals:read"])).status, 403,
    )
    tenant.put(f"1 {COMPOSED}.png", FIRST)
    tenant.put(f"2 {DECOMPOSED}.png", FIRST)
    check_match("a read falls back to NFC", tenant.get(f"1 {DECOMPOSED}.png").body, FIRST)
    found = tenant.paths("search=" + urllib.parse.quote(COMPOSED))
    check_match(
        "a search finds both forms, which are stored exactly", found, [f"1 {COMPOSED}.png", f"2 {DECOMPOSED}.png"],
    )
    copy = {"source": "original:///a.png", "path": f"1 {COMPOSED}.png", "overwrite": True}
    check_match("a stale If-Match", tenant.call("POST", "/v1/originals:copy", copy, {"If-Match": '"0"'}).status, 412)

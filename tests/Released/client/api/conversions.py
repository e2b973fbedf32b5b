"""Synchronous conversions: parameters, request formats and errors."""
from __future__ import annotations

import hashlib
import re
from typing import Any

from client.samples import multipart
from client.site import Site
from client.tenant import Tenant
from harness.checks import check
from harness.images import MAGIC, PHOTO, gif, image_size, png
from harness.web import Headers, Response


def check_conversions(site: Site) -> None:
    tenant = Tenant(site, "Conversions")

    def convert(query: str, body: bytes = PHOTO, headers: Headers = None) -> Response:
        return tenant.call("POST", "/v1/images:convert?" + query, body, headers)

    response = convert("width=100&format=png")
    check(
        "convert returns 200 and an image", response.status == 200 and image_size(response.body) == (100, 63), response
    )
    for header in ("etag", "cache-control", "server-timing", "ratelimit-policy", "ratelimit", "millrace-job"):
        check(f"convert returns the {header} header", header in response.headers, response.headers)
    check(
        "Cache-Control is as documented",
        response.headers.get("cache-control") == "private, no-cache, no-transform",
        response.headers,
    )
    check(
        "RateLimit has the documented syntax",
        re.fullmatch(r'"tenant";r=\d+;t=\d+', response.headers.get("ratelimit", "")),
        response.headers,
    )
    check(
        "If-None-Match gives 304",
        convert("width=100&format=png", headers={"If-None-Match": response.headers["etag"]}).status == 304,
    )
    check(
        "the same request gives the same ETag",
        convert("width=100&format=png").headers.get("etag") == response.headers["etag"],
    )
    for media_type in ("application/octet-stream", "image/png", "application/x-www-form-urlencoded", "image/whatever"):
        check(f"a body of {media_type}", convert("width=10", headers={"Content-Type": media_type}).status == 200)
    body, headers = multipart(file=PHOTO)
    check("multipart", image_size(convert("width=50&format=png", body, headers).body) == (50, 31))

    sizes = {  # The source is 320 x 200.
        "": (320, 200),
        "height=100": (160, 100),
        "width=100&height=100": (100, 63),
        "width=100&height=100&fit=inside": (100, 63),
        "width=100&height=100&fit=cover": (100, 100),
        "width=100&height=100&fit=contain": (100, 100),
        "width=100&height=100&fit=fill": (100, 100),
        "width=640&fit=scale-down": (320, 200),
        "width=640": (320, 200),
        "width=640&enlarge=true": (640, 400),
        "width=640&enlarge=1": (640, 400),
        "width=100&dpr=2": (200, 125),
        "width=100&dpr=1.5": (150, 94),
        "width=400&height=400&extend=true": (400, 400),
        "crop=100,50": (100, 50),
        "crop=10,10,100,50": (100, 50),
        "crop=50%25,50%25": (160, 100),
        "crop=100,50&gravity=north-west": (100, 50),
        "crop=100,50&gravity=smart": (100, 50),
        "crop=100,50&gravity=20%25,80%25": (100, 50),
        "rotate=90": (200, 320),
        "rotate=180": (320, 200),
        "rotate=270": (200, 320),
        "padding=10": (340, 220),
        "padding=10,20": (360, 220),
        "padding=1,2,3,4": (326, 204),
        "auto-orient=false": (320, 200),
    }
    for query, expected in sizes.items():
        response = convert((query + "&" if query else "") + "format=png")
        check(
            f"convert?{query} is {expected[0]} x {expected[1]}",
            response.status == 200 and image_size(response.body) == expected,
            image_size(response.body) if response.status == 200 else response,
        )
    baseline = convert("width=60&format=png").body
    for query in (
        "flip=horizontal",
        "flip=vertical",
        "flip=both",
        "blur=2",
        "sharpen=1.5",
        "pixelate=8",
        "grayscale=true",
    ):
        response = convert("width=60&format=png&" + query)
        check(f"convert?{query} changes the image", response.status == 200 and response.body != baseline, response)
    for query in (
        "flip=none",
        "blur=0",
        "sharpen=0",
        "pixelate=0",
        "grayscale=0",
        "rotate=0",
        "trim=false",
        "padding=0",
    ):
        check(f"convert?{query} changes nothing", convert("width=60&format=png&" + query).body == baseline)
    bordered = convert("padding=20&background=ff0000&format=png").body
    for query in ("trim=true", "trim=10"):
        check(
            f"convert?{query} removes the border",
            image_size(convert(query + "&format=png", bordered).body) == (320, 200),
        )
    for color in ("transparent", "fff", "%23ffffff", "ffff", "ffffff80"):
        check(
            f"background={color}",
            convert(f"width=30&height=30&fit=contain&background={color}&format=png").status == 200,
        )
    for name, magic in MAGIC.items():
        response = convert("width=40&format=" + name)
        check(
            f"format={name}",
            response.status == 200
            and response.headers["content-type"] == "image/" + name
            and response.body.startswith(magic),
            response,
        )
        decoded = convert("width=20&format=png", response.body)
        check(f"{name} can be read", decoded.status == 200 and image_size(decoded.body) == (20, 13), decoded)
    for alias, media_type in (("jpg", "image/jpeg"), ("tif", "image/tiff")):
        check(f"format={alias}", convert("width=10&format=" + alias).headers.get("content-type") == media_type)
    for accept, media_type in (
        ("image/avif", "image/avif"),
        ("image/avif,image/webp", "image/webp"),
        ("image/webp", "image/webp"),
    ):
        response = convert("width=40&format=auto", headers={"Accept": accept})
        check(
            f"format=auto for {accept}",
            response.headers.get("content-type") == media_type and "accept" in response.headers.get("vary", "").lower(),
            response.headers,
        )
    for query in (
        "format=jpeg&quality=30&progressive=true&effort=9",
        "format=webp&lossless=true&effort=0",
        "format=webp&quality=90",
        "format=avif&quality=40&effort=1",
        "format=avif&lossless=true",
        "format=png&progressive=1&effort=9",
        "format=gif&effort=5",
        "metadata=strip",
        "metadata=copyright",
        "metadata=keep",
        "color=srgb",
        "color=keep",
    ):
        check(f"convert?{query}", convert("width=40&" + query).status == 200)
    small, large = (len(convert(f"format=jpeg&quality={q}").body) for q in (10, 95))
    check("quality affects the file size", small < large, (small, large))

    animation = gif(24, 4)
    resized = convert("width=12&format=gif", animation)
    check("an animation keeps its frames", resized.status == 200 and resized.body.count(b"\x21\xf9\x04") == 4, resized)
    check("animation=first", convert("width=12&format=gif&animation=first", animation).body.count(b"\x21\xf9\x04") <= 1)
    check("frames=2", convert("width=12&format=gif&frames=2", animation).body.count(b"\x21\xf9\x04") == 2)

    logo = png(40, 20, 99, alpha=True)
    body, headers = multipart(file=PHOTO, watermark=logo)
    baseline = convert("format=png").body
    for query in (
        "watermark=upload",
        "watermark=upload&watermark-gravity=south-east&watermark-margin=5",
        "watermark=upload&watermark-opacity=50&watermark-scale=25",
        "watermark=sha256:" + hashlib.sha256(logo).hexdigest(),
    ):
        response = convert("format=png&" + query, body, headers)
        check(f"convert?{query[:60]}", response.status == 200 and response.body != baseline, response)

    def check_error(label: str, status: int, code: str, response: Response) -> Any:
        check(
            f"{label} is rejected with {status} {code}",
            (response.status, response.error_code) == (status, code)
            and response.headers.get("content-type") == "application/problem+json"
            and {"type", "title", "status", "detail", "job"} <= set(response.json),
            response,
        )
        return response.json

    problem = check_error("width=0", 400, "bad-parameter", convert("width=0"))
    check(
        "the error names the parameter and the allowed values",
        problem.get("parameter") == "width" and problem.get("allowed"),
        problem,
    )
    check_error("an unknown parameter", 400, "bad-parameter", convert("size=10"))
    check_error("no body", 400, "empty-body", convert("width=1", b""))
    check_error("text", 415, "unsupported-format", convert("width=1", b"hello, this is no image"))
    check_error(
        "a content type of text",
        415,
        "unsupported-media-type",
        convert("width=1", headers={"Content-Type": "text/plain"}),
    )
    check_error("a truncated image", 422, "damaged", convert("width=1", convert("format=jpeg").body[:2000]))
    check_error("a crop outside the image", 422, "transform-impossible", convert("crop=5000,0,10,10"))
    check_error("a missing watermark", 400, "watermark-mismatch", convert("watermark=upload"))
    check_error("no key", 401, "key-missing", site.server.call("POST", "/v1/images:convert?width=1", PHOTO))
    check_error(
        "a wrong key", 401, "key-unknown",
        tenant.call("POST", "/v1/images:convert?width=1", PHOTO, key="mr_" + "A" * 36)
    )
    check_error("GET", 405, "method-not-allowed", tenant.call("GET", "/v1/images:convert"))
    check_error("an unknown path", 404, "not-found", tenant.call("GET", "/v1/nothing"))

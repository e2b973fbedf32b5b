"""The thumbor, Cloudflare and Next.js dialects."""
from __future__ import annotations

from client.outcomes import AVIF, JPEG, PNG, WEBP
from client.site import Site
from harness.checks import check_match
from harness.signing import sign_thumbor
from harness.web import Headers, Response

# The sizes of results for a source of 320 x 200.
THUMBOR_SIZES = {
    "100x80": (100, 80), "160x0": (160, 100), "0x50": (80, 50), "-160x-100": (160, 100), "origx100": (320, 100),
    "fit-in/80x80": (80, 50), "full-fit-in/100x100": (160, 100), "adaptive-fit-in/100x160": (160, 100),
    "10x20:110x70": (100, 50), "60x60/left/top": (60, 60), "60x60/smart": (60, 60), "640x400": (640, 400),
    "fit-in/640x640": (320, 200), "fit-in/640x640/filters:upscale()": (640, 400),
    "fit-in/80x80/filters:fill(red)": (80, 80), "80x50/filters:rotate(90)": (50, 80),
    "filters:proportion(0.5)": (160, 100), "80x50/filters:grayscale():blur(2):unknown(1)": (80, 50),
}
CLOUDFLARE_SIZES = {
    "width=80": (80, 50), "w=80,dpr=2": (160, 100), "height=50": (80, 50), "width=640": (320, 200),
    "width=640,fit=contain": (640, 400), "w=100,h=100,fit=cover,gravity=left": (100, 100),
    "w=100,h=100,fit=pad,background=red": (100, 100), "w=100,h=30,fit=squeeze": (100, 30),
    "w=100,h=300,fit=crop": (100, 200), "rotate=90": (200, 320), "trim=10;20;10;20": (280, 180),
    "width=80,quality=low,gamma=2": (80, 50),
}


def check_thumbor(site: Site) -> None:
    def get(path: str, headers: Headers = None, algorithm: str = "sha1") -> Response:
        return site.server.get("/thumbs" + sign_thumbor("SECRET", path, algorithm), headers)

    for options, size in THUMBOR_SIZES.items():
        check_match(f"thumbor {options}", get(options + "/photo.png").size, size)
    for algorithm in ("sha256", "sha512"):
        check_match(f"imagor's {algorithm} signature", get("80x50/photo.png", algorithm=algorithm).outcome, PNG)
    short = sign_thumbor("SECRET", "80x50/photo.png")[:13] + "/80x50/photo.png"
    check_match("thumbor SignatureLength", site.server.get("/short" + short).outcome, PNG)
    check_match("thumbor format()", get("80x50/filters:format(jpeg):quality(50)/photo.png").outcome, JPEG)
    check_match("thumbor AutoFormats", get("80x50/photo.png", {"Accept": "image/webp"}).outcome, WEBP)
    check_match("thumbor Ttl", "max-age=600" in get("80x50/photo.png").headers["cache-control"], True)
    meta = {"thumbor": {"source": {"width": 320, "height": 200}, "target": {"width": 80, "height": 50}}}
    check_match("thumbor meta", get("meta/80x50/photo.png").json, meta)
    check_match("thumbor, a missing source", get("80x50/none.png").status, 404)
    check_match("thumbor, no signature", site.server.get("/thumbs/unsafe/80x50/photo.png").status, 400)
    check_match("thumbor, another key", site.server.get("/thumbs" + sign_thumbor("X", "80x50/photo.png")).status, 400)
    check_match(
        "thumbor AllowUnsigned", site.server.get("/unsafe/80x50/photo.png", {"Host": "open.example"}).size, (80, 50),
    )


def check_cloudflare(site: Site) -> None:
    def get(path: str, headers: Headers = None) -> Response:
        return site.server.get("/sized/cdn-cgi/image/" + path, headers)

    for options, size in CLOUDFLARE_SIZES.items():
        check_match(f"cloudflare {options}", get(options + "/photo.png").size, size)
    for name, outcome in {"jpeg": JPEG, "baseline-jpeg": JPEG, "avif": AVIF, "auto": WEBP}.items():
        check_match(
            f"cloudflare format={name}", get(f"w=80,format={name}/photo.png", {"Accept": "image/webp"}).outcome,
            outcome,
        )
    described = {"width": 80, "height": 50, "original": {"width": 320, "height": 200, "format": "image/png"}}
    check_match("cloudflare format=json", get("width=80,format=json/photo.png").json, described)
    for path, status, code in [
        ("width=81/photo.png", 400, 9401), ("width=80,fit=odd/photo.png", 400, 9401), ("width=80/none.png", 404, 9404),
        ("width=80/notes.txt", 415, 9412),
    ]:
        response = get(path)
        check_match(
            f"cloudflare {path}", (response.status, response.headers.get("cf-resized")), (status, f"err={code}"),
        )


def check_nextjs(site: Site) -> None:
    def get(query: str, headers: Headers = None, prefix: str = "") -> Response:
        return site.server.get(f"{prefix}/_next/image?{query}", headers)

    image = get("url=%2Fphoto.png&w=64&q=75&dpl=7")
    check_match("nextjs", (image.outcome, image.size, "Accept" in image.headers.get("vary", "")), (PNG, (64, 40), True))
    check_match("nextjs, 304", get("url=%2Fphoto.png&w=64&q=75", {"If-None-Match": image.headers["etag"]}).status, 304)
    check_match("nextjs does not enlarge", get("url=%2Fphoto.png&w=640&q=75").size, (320, 200))
    check_match("nextjs, WebP", get("url=%2Fphoto.png&w=64&q=75", {"Accept": "image/avif,image/webp"}).outcome, WEBP)
    for query in (
        "url=%2Fphoto.png&w=65&q=75", "url=%2Fphoto.png&w=64&q=76", "url=%2Fphoto.png&q=75", "w=64&q=75",
        "url=%2Fdrawing.svg&w=64&q=75", "url=%2Fnotes.txt&w=64&q=75",
    ):
        check_match(f"nextjs {query}", get(query).status, 400)
    check_match(
        "nextjs PathPrefix, Sizes and Qualities", get("url=%2Fphoto.png&w=40&q=50", prefix="/blog").size, (40, 25),
    )
    check_match("nextjs AllowSvg", get("url=%2Fdrawing.svg&w=40&q=50", prefix="/blog").outcome, (200, "image/svg+xml"))

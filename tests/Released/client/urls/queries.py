"""The ImageSharp.Web and imgix dialects, whose options are in the query."""
from __future__ import annotations

import base64
import hashlib
import hmac
from typing import Dict, Tuple

from client.samples import WHOLE, is_progressive
from client.settings import MOUNT_KEY
from client.site import Site
from harness.checks import check, check_match
from harness.images import Size
from harness.pixels import check_image, describe_png, read_pixel
from harness.signing import base64url
from harness.web import Response

MARK = base64url("local:///cyan.png")
# The size of the result, and its colors at some points.
URLS: Dict[str, Tuple[Size, Dict[Tuple[int, int], str]]] = {
    "/is/q.png?width=60": ((60, 40), {(5, 5): "red", (55, 35): "yellow"}),
    "/is/q.png?WIDTH=20&Height=40&ranchor=right": ((20, 40), {(2, 5): "green"}),
    "/is/q.png?width=20&height=40&rxy=0.1,0.5": ((20, 40), {(18, 5): "red"}),
    "/is/q.png?width=60&height=60&rmode=pad&rcolor=cyan": ((60, 60), {(5, 2): "cyan", (5, 15): "red"}),
    "/is/q.png?width=200&height=200&rmode=boxpad&bgcolor=00ffff": ((200, 200), {(30, 70): "cyan", (45, 70): "red"}),
    "/is/q.png?width=60&height=60&rmode=max&rsampler=nearest": ((60, 40), {}),
    "/is/q.png?width=60&height=60&rmode=stretch": ((60, 60), {(5, 2): "red"}),
    "/is/q.png?cc=0.5,0.5,0,0&width=30&v=2": ((30, 20), {(5, 5): "yellow"}),
    "/ix/q.png?w=60&h=60": ((60, 40), {(5, 5): "red"}),
    "/ix/q.png?w=0.25&dpr=2": ((60, 40), {}),
    "/ix/q.png?w=240&fit=max": ((120, 80), {}),
    "/ix/q.png?w=20&h=40&fit=crop&crop=right": ((20, 40), {(2, 5): "green"}),
    "/ix/q.png?w=20&ar=1:2&fit=crop&crop=focalpoint&fp-x=0.1&fp-y=0.5": ((20, 40), {(18, 5): "red"}),
    "/ix/q.png?w=60&h=60&fit=fill&fill=solid&fill-color=00ffff": ((60, 60), {(5, 2): "cyan", (5, 15): "red"}),
    "/ix/q.png?w=60&h=60&fit=scale": ((60, 60), {(5, 2): "red"}),
    "/ix/q.png?rect=60,40,50,30": ((50, 30), {(5, 5): "yellow"}),
    "/ix/q.png?orient=90": ((80, 120), {(5, 5): "blue"}),
    "/ix/q.png?flip=h&invert=true": ((120, 80), {(115, 5): "cyan"}),
    "/ix/q.png?mark=/cyan.png&mark-align=top,left&mark-pad=0": ((120, 80), {(5, 5): "cyan", (15, 15): "red"}),
    "/ix/bordered.png?trim=color&trim-color=ffffff&trim-pad=5": ((70, 50), {}),
    "/cdn-cgi/image/trim=border,trim.border.keep=5,width=-,quality=auto/bordered.png": ((70, 50), {}),
    "/open/unsafe/c:40:20:nowe/rot:90/plain/q.png": ((40, 20), {(35, 15): "blue"}),
    "/open/unsafe/c:40:20:nowe/fl:1:0/plain/q.png": ((40, 20), {(35, 15): "green"}),
    f"/open/unsafe/wm:1:ch/wmu:{MARK}/plain/q.png": ((120, 80), {(5, 5): "cyan", (15, 5): "red", (15, 15): "cyan"}),
    "/open/unsafe/w:60/fq:jpeg:0/webpo:lossy:true:photo/plain/q.png": ((60, 40), {}),
}


def check_queries(site: Site) -> None:
    """The URLs of ImageSharp.Web and imgix, and some options of the other dialects."""
    get = site.server.get
    for path, (size, colors) in URLS.items():
        check_image(path, get(path), size, colors)
    for path, media_type in {
        "/is/q.png?format=jpg&quality=50": "jpeg", "/ix/q.png?fm=pjpg&q=50": "jpeg", "/ix/q.png?auto=format": "webp",
    }.items():
        check_match(path, get(path, {"Accept": "image/webp"}).outcome, (200, "image/" + media_type))
    for path in ("/is/q.png?width=9&nothing=1", "/ix/q.png?nothing=1"):
        check_match(f"the warning of {path}", "ignored-nothing" in get(path).headers.get("millrace-warning", ""), True)
    check_match("dl", "a.png" in get("/ix/q.png?w=9&dl=a.png").headers.get("content-disposition", ""), True)
    sharp, imgix = "/q.png?width=30", "/q.png?w=30"
    signed = {
        "imagesharp": f"/signed-is{sharp}&hmac=" + hmac.new(MOUNT_KEY, sharp.encode(), "sha256").hexdigest(),
        "imgix": f"/signed-ix{imgix}&s=" + hashlib.md5(MOUNT_KEY + imgix.encode()).hexdigest(),
    }
    for path, status in {
        signed["imagesharp"]: 200, signed["imagesharp"].replace("=30", "=31", 1): 400, "/signed-is/q.png": 400,
        signed["imgix"]: 200, signed["imgix"].replace("=30", "=31", 1): 403, "/ix/q.png?w=9&expires=1": 404,
        "/open/info/unsafe/bc:1/ct:a/plain/q.png": 200,
    }.items():
        check_match(path, get(path).status, status)
    for dialect, path, key in (("imagesharp", sharp, base64.b64encode(MOUNT_KEY)), ("imgix", imgix, MOUNT_KEY)):
        done = site.program.run("url", "sign", path, "--dialect", dialect, "--key", key.decode())
        check_match(f"url sign --dialect {dialect}", done.stdout.strip(), signed[dialect][len("/signed-is"):])


def check_imgix_filters(site: Site) -> None:
    def get(path: str) -> Response:
        response = site.server.get("/ix/" + path)
        check_match(path + " has no warning", (response.status, response.headers.get("millrace-warning")), (200, None))
        return response

    for query, corners in {
        "rot=180": "yellow blue green red", "rot=90": "green yellow red blue", "v=2&w=120": WHOLE,
        "mask=ellipse": " ".join(["transparent"] * 4), "mask=ellipse&mask-bg=00ffff": "cyan cyan cyan cyan",
    }.items():
        check_match(query, describe_png(get("q.png?" + query)), {"size": [120, 80], "corners": corners})
    red, _, blue, _ = read_pixel(get("dull.png?vib=100").body, 9, 9)
    check("vib saturates", red - blue > 0xA0 - 0x60)
    red, green, blue, _ = read_pixel(get("dull.png?monochrome=0000ff").body, 9, 9)
    check("monochrome tints", blue > max(red, green))
    check("usm sharpens an edge", read_pixel(get("dull.png?usm=100").body, 59, 9)[0] > 0xA0)
    for query, expected in {"": True, "&jpg-progressive=true": True, "&jpg-progressive=false": False}.items():
        check_match("progressive with fm=jpg" + query, is_progressive(get("q.png?fm=jpg" + query).body), expected)


def check_maximum_size(site: Site) -> None:
    """Umbraco ignores a side that reaches its maximum."""
    for query, size in {
        "width=99": (99, 66), "width=100&height=20": (30, 20), "width=30&height=50": (30, 20), "width=500": (120, 80),
    }.items():
        check_match("MaxWidth and MaxHeight with " + query, site.server.get("/umbraco/q.png?" + query).size, size)

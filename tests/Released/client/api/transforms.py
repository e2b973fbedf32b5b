"""The transform parameters that change pixels."""
from __future__ import annotations

import os
from typing import Any, Dict, List, Tuple

from client.outcomes import PNG
from client.samples import BLUE_MARK, FILES, RED, flat_png
from client.site import Site
from client.tenant import Tenant
from harness.checks import check, check_equal, check_match
from harness.images import PHOTO, image_size
from harness.pixels import check_image, describe_png, read_pixel
from harness.web import Response

PARAMETERS = [
    "resampling=nearest", "brightness=20", "contrast=1.5", "saturation=0.5", "monochrome=1,b3b3b3",
    "duotone=1,000080,ffff00", "colorize=0.5,ff0000", "gradient=0.8,000000,left,0,1", "unsharp=2,10",
    "blur-areas=5,0,0,0.5,0.5", "progressive-blur=4,down,0.2,0.8", "watermark=text:Ann", "dpi=300", "colors=16",
    "watermark=text:Ann&watermark-size=30,30&watermark-rotate=45&watermark-shadow=2",
    "watermark=text:Ann&watermark-tiles=3,3",
]
SQUARE = "width=120&height=120&fit=contain&"
# The size of the result for RED, and its colors at some points.
TRANSFORMS: Dict[str, Tuple[Tuple[int, int], Dict[Tuple[int, int], str]]] = {
    "corners=20": ((120, 80), {(1, 1): "transparent", (118, 78): "transparent", (25, 1): "red", (60, 40): "red"}),
    "corners=50%25": ((120, 80), {(25, 1): "transparent", (60, 3): "red"}),
    "corners=40,10,00f": ((120, 80), {(1, 1): "blue", (1, 14): "red"}),
    "corners=20&background=0f0": ((120, 80), {(1, 1): "green"}),
    SQUARE + "fill=00f": ((120, 120), {(60, 5): "blue", (60, 60): "red"}),
    SQUARE + "fill=auto": ((120, 120), {(60, 5): "red"}),
    SQUARE + "fill=blur": ((120, 120), {(60, 5): "red"}),
    SQUARE + "fill=transparent": ((120, 120), {(60, 5): "transparent"}),
    "rotate=-90": ((80, 120), {}),
    "rotate=360": ((120, 80), {}),
    "width=100&rotate=45&background=00f": ((100, 100), {(2, 2): "blue", (50, 50): "red"}),
    "invert=true": ((120, 80), {(60, 40): "cyan"}),
    "rgb=-255,0,255": ((120, 80), {(60, 40): "blue"}),
    "width=10&density=9": ((90, 60), {}),
    "blur=500": ((120, 80), {(60, 40): "red"}),
}


def check_effects(site: Site) -> None:
    tenant = Tenant(site, "Effects")
    baseline = tenant.convert("width=80&format=png", PHOTO).body
    for query in PARAMETERS:
        response = tenant.convert("width=80&format=png&" + query, PHOTO)
        check(f"convert?{query} changes the image", response.size == (80, 50) and response.body != baseline, response)
    encoding = ("max-bytes=1500", "auto-quality=dssim,0.02,70,80", "or-format=png,webp", "subsampling=off")
    for query in (*encoding, "thumbnail=true"):
        check_equal(f"convert?{query}", tenant.convert("width=80&format=jpeg&" + query, PHOTO).status, 200)
    check_equal("convert?page=1", tenant.convert("page=1", FILES["pages.pdf"]).size, (90, 30))
    check_equal("convert?pages=2", tenant.convert("pages=2&format=png", FILES["film.gif"]).size, (10, 20))
    damaged = tenant.convert("on-damage=keep", site.image("raw:1", "cut.jpg").body)
    check_equal("on-damage=keep", (damaged.size, damaged.headers.get("millrace-damaged")), ((320, 200), "true"))
    check("/v1/service lists the formats", site.server.get("/v1/service").json.get("formats"))


def check_transforms(site: Site) -> None:
    """Corners, fills, rotation, colors and several watermarks."""
    tenant = Tenant(site, "Transforms")
    for query, (size, colors) in TRANSFORMS.items():
        check_image(query, tenant.convert("format=png&" + query), size, colors)
    for hue, channel in ((120, 1), (-120, 2)):
        pixel = read_pixel(tenant.convert(f"format=png&hue={hue}").body, 60, 40)[:3]
        check_match(f"hue={hue}, the strongest channel", pixel.index(max(pixel)), channel)
    behind = tenant.convert("format=png&padding=5&fill=00f,behind", flat_png(20, 20, "00000000"))
    check_image("fill=00f,behind", behind, (30, 30), {(2, 2): "blue", (15, 15): "blue"})
    form = b"".join(
        b'--b\r\nContent-Disposition: form-data; name="%s"; filename="a.png"\r\n\r\n%s\r\n' % part
        for part in ((b"file", RED), (b"watermark", BLUE_MARK))
    ) + b"--b--\r\n"
    places = {"": "north-west", "2": "north-east", "3": "south-west", "4": "south-east"}
    four = "&".join(f"watermark{n}=upload&watermark{n}-gravity={place}" for n, place in places.items())
    for query, colors in [
        (four, {(5, 5): "blue", (115, 5): "blue", (5, 75): "blue", (115, 75): "blue", (60, 40): "red"}),
        ("watermark=upload&watermark-gravity=north&watermark-repeat=horizontal", {(5, 5): "blue", (115, 5): "blue"}),
    ]:
        marked = tenant.call(
            "POST", "/v1/images:convert?format=png&" + query, form, {"Content-Type": "multipart/form-data; boundary=b"},
        )
        check_image(query, marked, (120, 80), colors)
    check_match("or-source", tenant.convert("format=bmp&or-source=true").outcome, PNG)
    sizes = {"w:100/rot:45": (100, 100), "w:65536/exp:0": (120, 80), "w:10/dpr:9/bl:101": (90, 60)}
    for options, size in sizes.items():
        check_match(options, site.image(options, "red.png").size, size)
    output = os.path.join(site.directory, "round.png")
    flags = (
        "--padding", "1", "--fill", "auto", "--corners", "20", "--hue", "0", "--rgb", "0,0,0", "--invert",
        "--or-source", "false",
    )
    code = site.program.run("convert", os.path.join(site.images, "red.png"), output, *flags).returncode
    with open(output, "rb") as file:
        made = Response(200 if code == 0 else 500, [("Content-Type", "image/png")], file.read())
    check_image("convert with corners and colors", made, (122, 82), {(1, 1): "transparent", (60, 40): "cyan"})


def check_trim_and_palette(site: Site) -> None:
    """In the API and on the command line."""
    tenant = Tenant(site, "Trim")
    cases: List[Tuple[str, str, Dict[str, Any]]] = [
        ("width=40&height=40&fit=outside", "q.png", {"size": [60, 40]}),
        ("trim=10&trim-margin=5", "bordered.png", {"size": [70, 50]}),
        ("trim=10", "speck.png", {"size": [81, 51]}),
        ("trim=10&trim-denoise=true", "speck.png", {"size": [60, 40]}),
        ("width=177", "palette.png", {"palette": False}),
        ("width=177&palette=source", "palette.png", {"palette": True}),
        ("width=177&palette=source", "mosaic.png", {"palette": False}),
    ]
    for query, name, expected in cases:
        check_match(f"{name} with {query}", describe_png(tenant.convert(query, FILES[name])), expected)
    trimmed = site.expect(0, "convert - - --trim 10 --trim-denoise --trim-margin 5", FILES["speck.png"])
    check_match("the size after --trim-denoise and --trim-margin", image_size(trimmed), (70, 50))
    scaled = site.expect(0, "convert - - --width 177 --palette source", FILES["palette.png"])
    check_match("the color type after --palette source", scaled[25], 3)

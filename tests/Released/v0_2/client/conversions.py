"""Parameters that 0.2 added to POST /v1/images:convert."""
from __future__ import annotations

from harness.checks import check, check_equal
from v0_2.client.samples import FILES
from v0_2.client.site import Site

PARAMETERS = [
    "resampling=nearest", "brightness=20", "contrast=1.5", "saturation=0.5", "monochrome=1,b3b3b3",
    "duotone=1,000080,ffff00", "colorize=0.5,ff0000", "gradient=0.8,000000,left,0,1", "unsharp=2,10",
    "blur-areas=5,0,0,0.5,0.5", "progressive-blur=4,down,0.2,0.8", "watermark=text:Ann", "dpi=300", "colors=16",
    "watermark=text:Ann&watermark-size=30,30&watermark-rotate=45&watermark-shadow=2",
    "watermark=text:Ann&watermark-tiles=3,3",
]


def check_conversions(site: Site) -> None:
    endpoint = "/v1/images:convert?width=80&"
    baseline = site.post(endpoint + "format=png").body
    for query in PARAMETERS:
        response = site.post(endpoint + "format=png&" + query)
        check(f"convert?{query} changes the image", response.size == (80, 50) and response.body != baseline, response)
    encoding = ("max-bytes=1500", "auto-quality=dssim,0.02,70,80", "or-format=png,webp", "subsampling=off")
    for query in (*encoding, "thumbnail=true"):
        check_equal(f"convert?{query}", site.post(endpoint + "format=jpeg&" + query).status, 200)
    check_equal("convert?page=1", site.post("/v1/images:convert?page=1", FILES["pages.pdf"]).size, (90, 30))
    check_equal("convert?pages=2", site.post("/v1/images:convert?pages=2&format=png", FILES["film.gif"]).size, (10, 20))
    damaged = site.post("/v1/images:convert?on-damage=keep", site.get_file("raw:1", "cut.jpg").body)
    check_equal("on-damage=keep", (damaged.size, damaged.headers.get("millrace-damaged")), ((320, 200), "true"))
    error = site.post("/v1/images:convert?widht=5")
    check_equal("an unknown parameter", (error.outcome, error.json.get("parameter")), ((400, "bad-parameter"), "widht"))
    check("/v1/service lists the formats", site.server.get("/v1/service").json.get("formats"))

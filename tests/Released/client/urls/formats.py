"""Input and output formats, and options that need a particular kind of source."""
from __future__ import annotations

from client.outcomes import PNG, SOURCE_REJECTED
from client.samples import FILES
from client.site import PHOTO_SOURCE, Site
from client.tenant import Tenant
from client.urls.options import spellings
from harness.checks import check, check_equal, check_match
from harness.images import PHOTO


def check_formats(site: Site) -> None:
    tenant = Tenant(site, "Formats")
    for names, name, expected in [
        ("trim|t:10", "framed.png", (320, 200)), ("t:10:f00:1:1", "framed.png", (320, 200)),
        ("auto_rotate|ar:0", "turned.jpg", (320, 200)), ("ar:1", "turned.jpg", (200, 320)),
        ("page|pg:1", "pages.pdf", (90, 30)), ("pages|pgs:2/f:png", "film.gif", (10, 20)),
        ("w:120", "pages.pdf", (120, 160)), ("w:400", "drawing.svg", (400, 300)), ("w:0", "photo%402x.png", (64, 40)),
    ]:
        for option in spellings(names):
            check_equal(f"{option} of {name}", site.image(option, name).size, expected)
    input_sizes = {"drawing.svg": (40, 30), "pages.pdf": (60, 80), "picture.bmp": (4, 2), "icon.ico": (20, 10)}
    for name, expected in {**input_sizes, "flat.psd": (6, 4)}.items():
        response = site.image("w:0", name)
        check_equal(f"{name} becomes a PNG", (response.outcome, response.size), (PNG, expected))
    for names, frames in (("w:0", 4), ("disable_animation|da:1", 1), ("max_animation_frames|maf:2", 2)):
        for option in spellings(names):
            info = tenant.call("POST", "/v1/images:info?pages_number=1", site.image(option, "film.gif").body).json
            check_equal(f"{option}, frames", info.get("pages_number"), frames)
    metadata = {"w:0": (False, True), "strip_metadata|sm:0": (True, True), "keep_copyright|kcr:0": (False, False)}
    for names, retained in metadata.items():
        for option in spellings(names):
            body = site.image(option, "turned.jpg").body
            check_equal(f"{option}: manufacturer and copyright", (b"Pinhole" in body, b"(c) Ann" in body), retained)
    for names, depth in (("w:0", 8), ("preserve_hdr|ph:1", 16)):
        for option in spellings(names):
            check_equal(f"{option}, bit depth", site.image(option, "deep.png").body[24], depth)
    for option in ("raw:1", *spellings("skip_processing|skp|sp:png:gif")):
        check(f"{option} returns the source unchanged", site.image("w:10/" + option, "photo.png").body == PHOTO)
    check_equal(
        "raw:1 returns a file that is not an image", site.image("raw:1", "notes.txt").body, FILES["notes.txt"]
    )
    for names, name, outcome in [
        ("max_src_resolution|msr:0.01", "photo.png", (422, "too-many-pixels")), ("msr:1", "photo.png", PNG),
        ("max_src_file_size|msfs:100", "photo.png", (422, "too-many-bytes")),
        ("max_animation_frame_resolution|mafr:0.00001", "film.gif", (422, "too-many-pixels")),
        ("hs:md5:" + "0" * 32, "photo.png", (422, "hash-mismatch")),
        ("pg:2", "pages.pdf", (422, "transform-impossible")),
        ("w:0", "notes.txt", (422, "unsupported-format")), ("w:0", "cut.jpg", (422, "damaged")),
        ("w:0", "none.png", (404, "source-not-found")), ("w:0", "../data/millrace.json", SOURCE_REJECTED),
    ]:
        for option in spellings(names):
            check_equal(f"{option} of {name}", site.image(option, name).outcome, outcome)


def check_other_outputs(site: Site) -> None:
    check_match("f:bmp", site.image("f:bmp", "logo.png").body[:2], b"BM")
    check_match("f:ico", site.image("f:ico", "logo.png").body[:4], b"\0\0\1\0")
    clean = site.image("f:svg", "drawing.svg")
    check_match("f:svg", clean.outcome, (200, "image/svg+xml"))
    check_match("f:svg removes only the script", [tag in clean.body for tag in (b"<circle", b"<script")], [True, False])
    check_match("Range of a raw URL", site.get("/raw:1" + PHOTO_SOURCE, {"Range": "bytes=1-3"}).body, b"PNG")

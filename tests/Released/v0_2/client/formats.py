"""Input formats, and options that need a particular kind of source."""
from __future__ import annotations

from harness.checks import check, check_equal
from harness.images import PHOTO
from v0_2.client.outcomes import PNG, SOURCE_REJECTED
from v0_2.client.samples import FILES
from v0_2.client.site import Site, spellings


def check_formats(site: Site) -> None:
    for names, name, expected in [
        ("trim|t:10", "framed.png", (320, 200)), ("t:10:f00:1:1", "framed.png", (320, 200)),
        ("auto_rotate|ar:0", "turned.jpg", (320, 200)), ("ar:1", "turned.jpg", (200, 320)),
        ("page|pg:1", "pages.pdf", (90, 30)), ("pages|pgs:2/f:png", "film.gif", (10, 20)),
        ("w:120", "pages.pdf", (120, 160)), ("w:400", "drawing.svg", (400, 300)), ("w:0", "photo%402x.png", (64, 40)),
    ]:
        for option in spellings(names):
            check_equal(f"{option} of {name}", site.get_file(option, name).size, expected)
    input_sizes = {"drawing.svg": (40, 30), "pages.pdf": (60, 80), "picture.bmp": (4, 2), "icon.ico": (20, 10)}
    for name, expected in {**input_sizes, "flat.psd": (6, 4)}.items():
        response = site.get_file("w:0", name)
        check_equal(f"{name} becomes a PNG", (response.outcome, response.size), (PNG, expected))
    for names, frames in (("w:0", 4), ("disable_animation|da:1", 1), ("max_animation_frames|maf:2", 2)):
        for option in spellings(names):
            info = site.post("/v1/images:info?pages_number=1", site.get_file(option, "film.gif").body).json
            check_equal(f"{option}, frames", info.get("pages_number"), frames)
    metadata = {"w:0": (False, True), "strip_metadata|sm:0": (True, True), "keep_copyright|kcr:0": (False, False)}
    for names, retained in metadata.items():
        for option in spellings(names):
            body = site.get_file(option, "turned.jpg").body
            check_equal(f"{option}: manufacturer and copyright", (b"Pinhole" in body, b"(c) Ann" in body), retained)
    for names, depth in (("w:0", 8), ("preserve_hdr|ph:1", 16)):
        for option in spellings(names):
            check_equal(f"{option}, bit depth", site.get_file(option, "deep.png").body[24], depth)
    for option in ("raw:1", *spellings("skip_processing|skp|sp:png:gif")):
        check(f"{option} returns the source unchanged", site.get_file("w:10/" + option, "photo.png").body == PHOTO)
    check_equal(
        "raw:1 returns a file that is not an image", site.get_file("raw:1", "notes.txt").body, FILES["notes.txt"]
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
            check_equal(f"{option} of {name}", site.get_file(option, name).outcome, outcome)

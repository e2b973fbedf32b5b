"""Image metadata from /info URLs and POST /v1/images:info."""
from __future__ import annotations

import hashlib
from typing import Any, Dict

from client.outcomes import BAD_SIGNATURE
from client.site import PHOTO_SOURCE, Site
from client.tenant import Tenant
from client.urls.options import spellings
from harness.checks import check, check_equal
from harness.images import PHOTO


def check_info(site: Site) -> None:
    def get_info(options: str, name: str = "photo.png") -> Any:
        return site.info(options, name)

    defaults = get_info("size:1")
    basics: Dict[str, object] = {
        "format": "png", "mime_type": "image/png", "width": 320, "height": 200, "orientation": 1, "size": len(PHOTO),
    }
    for field, value in basics.items():
        check_equal(f"info, {field}", defaults.get(field), value)
    for names, field in {"size|s:0": "size", "format|f:0": "format", "dimensions|d:0": "width"}.items():
        for option in spellings(names):
            check(f"info, {option}", field not in get_info(option) and get_info(option), get_info(option))
    for field in ("exif", "iptc", "xmp"):
        check(f"info, {field}", field in get_info(field + ":1") and field not in get_info(field + ":0"))
    hashes = {name: hashlib.new(name, PHOTO).hexdigest() for name in ("md5", "sha1", "sha256", "sha512")}
    for names, name, field, value in [
        ("colorspace|cs:1", "photo.png", "colorspace", "srgb"), ("bands|b:1", "translucent.png", "bands", 4),
        ("sample_format|sf:1", "photo.png", "sample_format", "uchar"), ("alpha|a:1", "photo.png", "has_alpha", False),
        ("pages_number|pn:1", "film.gif", "pages_number", 4), ("a:1:1", "translucent.png", "has_transparency", True),
        ("calc_hashsums|chs:" + ":".join(hashes), "photo.png", "hashsums", hashes),
        ("d:1", "turned.jpg", "orientation", 6),
    ]:
        for option in spellings(names):
            check_equal(f"info, {option}", get_info(option, name).get(field), value)
    for names, field, length in [
        ("palette|p:4", "palette", 4), ("average|avg:1", "average", 4), ("blurhash|bh:4:3", "blurhash", 28),
        ("dominant_colors|dc:1:1", "dominant_colors", 6), ("thumbhash|thumb_hash|th:1", "thumbhash", 28),
    ]:
        for option in spellings(names):
            check_equal(f"info, {option}, length", len(get_info(option).get(field, "")), length)
    check_equal("info, fields of a palette color", sorted(get_info("p:2")["palette"][0]), ["A", "B", "G", "R"])
    check_equal("info, EXIF tags by title", get_info("exif:1", "turned.jpg")["exif"].get("Manufacturer"), "Pinhole")
    check_equal("info, EXIF tags by name", get_info("exif:1:1", "turned.jpg")["exif"].get("Make"), "Pinhole")
    check_equal("info, exp:1 is rejected", get_info("s:1/exp:1").get("status"), 404)
    check_equal("info, detect_objects finds no face", get_info("detect_objects:1").get("objects"), [])
    check_equal("info, video_meta adds nothing for a photo", get_info("video_meta:1"), get_info("s:1"))
    check_equal("info needs a signature", site.server.get("/info/unsafe" + PHOTO_SOURCE).outcome, BAD_SIGNATURE)
    posted = Tenant(site, "Info").call("POST", "/v1/images:info?palette=5&blurhash=4:3", PHOTO)
    check_equal(
        "POST /v1/images:info",
        (posted.outcome, posted.json.get("width"), len(posted.json.get("palette", []))),
        ((200, "application/json"), 320, 5),
    )

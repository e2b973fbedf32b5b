"""Every processing option of image URLs, under each of its names."""
from __future__ import annotations

import hashlib
from typing import List

from client.outcomes import JPEG, NOT_FOUND, PNG
from client.samples import is_progressive
from client.site import Site
from harness.checks import check, check_equal
from harness.images import PHOTO
from harness.signing import base64url

# Output sizes for a 320 x 200 source. A vertical bar separates the aliases of an option.
SIZES = {
    "resize|rs:fill:100:80": (100, 80), "rs:fit:100:80": (100, 63), "rs:fit:400:400:0:1": (400, 400),
    "size|s:100:50": (80, 50), "s:640:0:1": (640, 400), "width|w:160": (160, 100), "height|h:50": (80, 50),
    "w:0": (320, 200), "w:640": (320, 200), "resizing_type|rt:force/s:50:50": (50, 50),
    "rt:fill-down/s:400:400": (200, 200), "rt:auto/s:100:50": (100, 50), "rt:auto/s:80:100": (80, 50),
    "min-width|mw:160/w:80/h:100": (80, 100), "min-height|mh:100/w:160/h:50": (160, 50),
    "max_result_dimension|mrd:80": (80, 50), "zoom|z:0.5": (160, 100), "z:0.5:0.25": (160, 50),
    "dpr:2/w:80": (160, 100), "enlarge|el:1/w:640": (640, 400), "el:t/w:640": (640, 400), "el:no/w:640": (320, 200),
    "extend|ex:1:no/s:400:300": (400, 300), "extend_aspect_ratio|extend_ar|exar:1/s:400:400": (320, 320),
    "crop|c:100:50": (100, 50), "c:0.5:0.5:nowe": (160, 100), "c:100:0:sm": (100, 200),
    "crop_aspect_ratio|crop_ar|car:1/c:100:50": (50, 50), "car:1:1/c:100:50": (100, 100),
    "padding|pd:1:2:3:4": (326, 204), "pd:10": (340, 220), "pd:10/dpr:2/w:80": (200, 140),
    "rotate|rot:90": (200, 320), "rot:180": (320, 200), "preset|pr:tile": (30, 20), "pr:api": (40, 40),
    "pr:tile/w:10": (10, 20), "w:65536": (320, 200), "dpr:9/w:10": (90, 56), "bl:101": (320, 200),
    "rot:45": (368, 368),
}
EFFECTS = [
    "resizing_algorithm|ra:nearest", "ra:linear", "ra:cubic", "ra:lanczos2", "flip|fl:1:0", "fl:0:1", "blur|bl:2",
    "sharpen|sh:1", "pixelate|pix:8", "unsharp_masking|ush:always:2:10", "blur_areas|ba:5:0:0:0.5:0.5",
    "progressive_blur|pbl:4:down:0.2:0.8", "adjust|a:10:1.2:0.8", "brightness|br:-30", "contrast|co:1.5",
    "saturation|sa:0.3", "monochrome|mc:1:b3b3b3", "duotone|dt:1:000080:ffff00", "colorize|col:0.5:ff0000:1",
    "gradient|gr:0.8:000:left:0:1", "watermark|wm:1", "wm:0.5:soea:2:2:0.3", "wm:1:re:3:3", "dpi:300",
    "png_options|pngo:1", "pngo:0:1:16",
]
# Each option must change the image that the options in its dictionary key produce.
DEPENDENT_EFFECTS = {
    "c:100:50": [
        "gravity|g:no", "g:so", "g:ea", "g:we", "g:noea", "g:nowe", "g:soea", "g:sowe", "g:ce:10:10", "g:fp:0.1:0.9",
    ],
    "pd:5": ["background|bg:255:0:0", "bg:0f0", "bg:0000ff"],
    "pd:5/bg:f00": ["background_alpha|bga:0.5"],
    "wm:1": [
        "watermark_url|wmu:" + base64url("local:///translucent.png"), "watermark_text|wmt:" + base64url("<b>Ann</b>"),
        "watermark_size|wms:40:40", "watermark_rotate|wmr|wm_rot:45", "watermark_shadow|wmsh:2",
    ],
    "f:jpg": [
        "quality|q:20", "format_quality|fq:jpg:20:webp:30", "max_bytes|mb:600", "autoquality|aq:size:600:5:60",
        "aq:dssim:0.02:10:30:0.001", "jpeg_options|jpgo:1", "jpgo:0:1", "jpgo::::::3",
    ],
    "f:webp": ["webp_options|webpo:lossless", "webpo:near_lossless"],
    "f:avif": ["avif_options|avifo:off"],
}
NO_EFFECT = [
    "cachebuster|cb:2", "bypass_cache|bc:1", "cache_tags|ct:a:b", "expires|exp:99999999999", "bl:0", "sh:0", "rot:0",
    "enforce_thumbnail|eth:1", "strip_color_profile|scp:1", "hashsum|hs:none", "ra:lanczos3", "wm:0", "aq:none",
    *(f"hs:{name}:{hashlib.new(name, PHOTO).hexdigest()}" for name in ("md5", "sha1", "sha256", "sha512")),
    "blur_detections|bd:1", "video_thumbnail_second|vts:1", "video_thumbnail_keyframes|vtk:1", "crop_objects|c_obj:1",
]
REJECTED = [
    "nothing:1", "w:-1", "q:101", "rt:round", "pr:none", "exp:1",
    "style|st:YQ", "color_profile|cp|icc:srgb", "draw_detections|dd:1",
    "objects_position|obj_pos|op:0.5:0.5",
    "video_thumbnail_tile|vtt:1", "video_thumbnail_animation|vta:1",
]


def spellings(options: str) -> List[str]:
    """Expands the aliases of the first option: "width|w:160" gives "width:160" and "w:160"."""
    names, rest = options.split(":", 1)
    return [f"{name}:{rest}" for name in names.split("|")]


def check_options(site: Site) -> None:
    for names, expected in SIZES.items():
        for option in spellings(names):
            check_equal(f"{option}, size", site.image(option, "photo.png").size, expected)
    for prefix, effects in {"bl:0": EFFECTS, **DEPENDENT_EFFECTS}.items():
        baseline = site.image(f"w:80/{prefix}", "photo.png").body
        for option in (option for names in effects for option in spellings(names)):
            response = site.image(f"w:80/{prefix}/{option}", "photo.png")
            check(f"{option} changes the image", response.status == 200 and response.body != baseline, response)
    baseline = site.image("w:80", "photo.png").body
    for option in (option for names in NO_EFFECT for option in spellings(names)):
        response = site.image("w:80/" + option, "photo.png")
        check(f"{option} changes nothing", response.body == baseline, response)
    for option in (option for names in REJECTED for option in spellings(names)):
        check_equal(f"{option} is rejected", site.image(option, "photo.png").outcome, NOT_FOUND)
    problem = site.image("w:-1", "photo.png").json
    check(
        "the error names the option and the allowed values",
        problem.get("parameter") and problem.get("allowed"),
        problem,
    )
    for name in ("jpeg", "png", "webp", "avif", "gif", "tiff"):
        check_equal(f"f:{name}", site.image(f"w:40/f:{name}", "photo.png").outcome, (200, "image/" + name))
    for option in spellings("format|f|ext:jpg"):
        check_equal(option, site.image(option, "photo.png").outcome, JPEG)
    check("f:best is JPEG or PNG", site.image("f:best", "photo.png").outcome in (JPEG, PNG))
    check("mb:3000 limits the file size", len(site.image("f:jpg/mb:3000", "photo.png").body) <= 3000)
    check("jpgo:1 is progressive", is_progressive(site.image("f:jpg/jpgo:1", "photo.png").body))

"""Servers that are configured through IMGPROXY_* variables."""
from __future__ import annotations

import base64

from client.outcomes import AVIF, BAD_SIGNATURE, NOT_FOUND, PNG, WEBP
from client.samples import FILES, LOGO, is_progressive
from client.settings import LOOPBACK, PAIR
from client.site import PHOTO_SOURCE, Site
from harness.checks import check, check_equal
from harness.images import PHOTO
from harness.server import Server
from harness.signing import sign
from harness.web import Headers, Response

# These variables (without the IMGPROXY_ prefix) are only checked for being recognized.
RECOGNIZED = {
    "JPEG_NO_SUBSAMPLE": "true", "JPEG_TRELLIS_QUANT": "true", "JPEG_OVERSHOOT_DERINGING": "true",
    "JPEG_OPTIMIZE_SCANS": "true", "JPEG_QUANT_TABLE": "3", "STRIP_COLOR_PROFILE": "false", "KEEP_COPYRIGHT": "false",
}
# "local:///photo.png", encrypted with AES-128-CBC and SOURCE_KEY, prefixed with the initialization vector.
SOURCE_KEY = "00112233445566778899aabbccddeeff"
ENCRYPTED = "AQIDBAUGBwgJCgsMDQ4PEJCEG7rAioqUhyuoo-SzUj2_We8HXeqh_jzHH7kQvRZh"


def check_variables(site: Site) -> None:
    presets = site.file("cards", "# Sizes\ncard=rs:fill:60:40\n")
    second, origin = {"key": "c3" * 32, "salt": "d4" * 32}, site.stub
    variables = {
        "BIND": "", "NETWORK": "tcp", "WORKERS": "1", "KEY": f"{PAIR['key']},{second['key']}",
        "SALT": f"{PAIR['salt']},{second['salt']}", "SIGNATURE_SIZE": "8", "TRUSTED_SIGNATURES": "trusted",
        "PATH_PREFIX": "/images", "URL_REPLACEMENTS": "own://=local:///acme/", "PRESETS_SEPARATOR": ";",
        "PRESETS": "thumb=rs:fill:30:20;wide=w:200", "PRESETS_PATH": presets, "SOURCE_URL_ENCRYPTION_KEY": SOURCE_KEY,
        "LOCAL_FILESYSTEM_ROOT": site.images, "ALLOWED_SOURCES": f"local://,http://localhost:{origin.port}/yes/",
        "DOWNLOAD_TIMEOUT": "1", "FALLBACK_IMAGE_URL": "local:///logo.png", "QUALITY": "20",
        "FORMAT_QUALITY": "avif=30", "JPEG_PROGRESSIVE": "true", "PNG_INTERLACED": "true", "PNG_QUANTIZE": "true",
        "PNG_QUANTIZATION_COLORS": "16", "WEBP_COMPRESSION": "lossless", "STRIP_METADATA": "false",
        "AUTO_ROTATE": "false", "RETURN_ATTACHMENT": "true", "SKIP_PROCESSING_FORMATS": "gif", "AUTO_AVIF": "true",
        "AUTO_WEBP": "true", "TTL": "60", "CACHE_CONTROL_PASSTHROUGH": "true", "SET_CANONICAL_HEADER": "true",
        "ENABLE_CLIENT_HINTS": "true", "ALLOW_ORIGIN": "https://example.com", "MAX_SRC_RESOLUTION": "0.07",
        "MAX_SRC_FILE_SIZE": "500000", "WATERMARK_DATA": base64.b64encode(LOGO).decode(), "USE_SWIFT": "true",
        "ALLOW_SECURITY_OPTIONS": "true", **RECOGNIZED,
    }
    env = {**LOOPBACK, **{"IMGPROXY_" + name: value for name, value in variables.items()}}
    server = Server(site.program, site.path("variables"), env=env)

    def get(path: str, headers: Headers = None) -> Response:
        return server.get("/images" + sign(PAIR, path, 8), headers)

    def serves_fallback(path: str) -> bool:
        return get(path).headers.get("cache-control") == "no-store" and get(path).size == (20, 10)

    reported = [name for name in variables if f"IMGPROXY_{name} " in server.output()]
    check_equal("only the unsupported variable is reported", reported, ["USE_SWIFT"])
    response = get("/w:80" + PHOTO_SOURCE)
    check_equal("BIND, KEY, SALT, SIGNATURE_SIZE, PATH_PREFIX, LOCAL_FILESYSTEM_ROOT", response.size, (80, 50))
    check_equal("a second KEY", server.get("/images" + sign(second, PHOTO_SOURCE, 8)).outcome, PNG)
    check_equal(
        "a signature of the wrong size", server.get("/images" + sign(PAIR, PHOTO_SOURCE)).outcome, BAD_SIGNATURE
    )
    check_equal("TRUSTED_SIGNATURES", server.get("/images/trusted" + PHOTO_SOURCE).outcome, PNG)
    for label, path, size in [
        ("URL_REPLACEMENTS", "/plain/own://own.png", (30, 20)),
        ("PRESETS", "/pr:wide" + PHOTO_SOURCE, (200, 125)),
        ("PRESETS_PATH", "/pr:card" + PHOTO_SOURCE, (60, 40)),
        ("SOURCE_URL_ENCRYPTION_KEY", "/enc/" + ENCRYPTED, (320, 200)),
        ("AUTO_ROTATE", "/plain/local:///turned.jpg", (320, 200)),
        ("WATERMARK_DATA", "/wm:1" + PHOTO_SOURCE, (320, 200)),
        ("ALLOW_SECURITY_OPTIONS", "/msr:1" + PHOTO_SOURCE, (320, 200)),
    ]:
        check_equal(label, get(path).size, size)
    for label, path in {
        "FALLBACK_IMAGE_URL": "local:///none.png", "ALLOWED_SOURCES": origin.put("/no/a.png", PHOTO),
        "MAX_SRC_RESOLUTION": "local:///framed.png",
        "MAX_SRC_FILE_SIZE": origin.put("/yes/b.png", PHOTO + bytes(500000)),
        "DOWNLOAD_TIMEOUT": origin.put("/yes/slow.png", PHOTO, delay=5),
    }.items():
        check(label, serves_fallback("/plain/" + path))
    for label, header, value in [
        ("TTL", "cache-control", "public, max-age=60"),
        ("ALLOW_ORIGIN", "access-control-allow-origin", "https://example.com"),
        ("RETURN_ATTACHMENT", "content-disposition", 'attachment; filename="photo.png"'),
    ]:
        check_equal(label, response.headers.get(header), value)
    url = origin.put("/yes/a.png", PHOTO, "max-age=77")
    remote = get("/w:80/plain/" + url)
    check_equal("CACHE_CONTROL_PASSTHROUGH", remote.headers.get("cache-control"), "max-age=77")
    check_equal("SET_CANONICAL_HEADER", remote.headers.get("link"), f'<{url}>; rel="canonical"')
    check_equal("AUTO_AVIF", get("/w:40" + PHOTO_SOURCE, {"Accept": "image/avif,image/webp"}).outcome, AVIF)
    webp = get("/w:40" + PHOTO_SOURCE, {"Accept": "image/webp"})
    check_equal("AUTO_WEBP, WEBP_COMPRESSION", (webp.outcome, b"VP8L" in webp.body), (WEBP, True))
    check("AUTO_WEBP sets Vary", "Accept" in webp.headers.get("vary", ""), webp.headers)
    hinted = get(PHOTO_SOURCE, {"Sec-CH-Width": "160", "Sec-CH-DPR": "2"})
    check_equal(
        "ENABLE_CLIENT_HINTS", (hinted.size, "Sec-CH-Width" in hinted.headers.get("vary", "")), ((160, 100), True)
    )
    check_equal(
        "PNG_QUANTIZE, PNG_QUANTIZATION_COLORS, PNG_INTERLACED", [response.body[at] for at in (24, 25, 28)], [4, 3, 1]
    )
    jpeg = get("/f:jpg" + PHOTO_SOURCE).body
    check("JPEG_PROGRESSIVE", is_progressive(jpeg))
    check("QUALITY", jpeg == get("/f:jpg/q:20" + PHOTO_SOURCE).body != get("/f:jpg/q:80" + PHOTO_SOURCE).body)
    check("FORMAT_QUALITY", get("/w:40/f:avif" + PHOTO_SOURCE).body == get("/w:40/f:avif/q:30" + PHOTO_SOURCE).body)
    check("STRIP_METADATA", b"Pinhole" in get("/plain/local:///turned.jpg").body)
    check("SKIP_PROCESSING_FORMATS", get("/w:5/plain/local:///film.gif").body == FILES["film.gif"])
    check_equal("exit code after SIGTERM", server.stop(), 0)


def check_presets_from_s3(site: Site) -> None:
    """Runs a server that needs no signatures, accepts only presets, and reads from S3 (played by the origin)."""
    site.stub.put("/bucket/photo.png", PHOTO)
    site.stub.put("/bucket/logo.png", LOGO)
    variables = {
        "BASE_URL": "s3://", "ONLY_PRESETS": "true", "PRESETS": "thumb=rs:fill:30:20,marked=wm:1",
        "ENFORCE_WEBP": "true", "ENFORCE_AVIF": "true", "USE_S3": "true", "S3_ALLOWED_BUCKETS": "bucket",
        "S3_REGION": "eu-west-1", "S3_ENDPOINT": f"http://127.0.0.1:{site.stub.port}", "CONCURRENCY": "1",
        "S3_ENDPOINT_USE_PATH_STYLE": "true", "WATERMARK_URL": "s3://bucket/logo.png", "WATERMARK_OPACITY": "0.5",
    }
    access = {"AWS_ACCESS_KEY_ID": "none", "AWS_SECRET_ACCESS_KEY": "none", "AWS_EC2_METADATA_DISABLED": "true"}
    env = {**LOOPBACK, **access, **{"IMGPROXY_" + name: value for name, value in variables.items()}}
    server = Server(site.program, site.path("presets-only"), "--open", env=env)
    check_equal(
        "no variable is reported as unsupported",
        [name for name in variables if f"IMGPROXY_{name} " in server.output()],
        [],
    )
    source = "/plain/bucket/photo.png"
    for placeholder in ("unsafe", "insecure", "_"):
        check_equal(
            f"/{placeholder}/, BASE_URL, ONLY_PRESETS, USE_S3",
            server.get(f"/{placeholder}/thumb{source}").size,
            (30, 20),
        )
    check_equal("ONLY_PRESETS rejects options", server.get("/unsafe/w:10" + source).outcome, NOT_FOUND)
    site.stub.put("/other/photo.png", PHOTO)
    check_equal("S3_ALLOWED_BUCKETS", server.get("/unsafe/thumb/plain/other/photo.png").status, 404)
    for outcome in (WEBP, AVIF):
        check_equal(
            f"ENFORCE_… {outcome[1]}", server.get(f"/unsafe/thumb{source}@jpg", {"Accept": outcome[1]}).outcome, outcome
        )
    marked = server.get("/unsafe/thumb:marked" + source)
    check("WATERMARK_URL", marked.outcome == PNG and marked.body != server.get("/unsafe/thumb" + source).body, marked)
    server.stop()

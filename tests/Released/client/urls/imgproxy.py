"""The `imgproxy` command."""
from __future__ import annotations

import os
import re
from typing import Optional

from client.settings import PAIR
from client.site import Site
from harness.checks import check, check_match, check_soon
from harness.pixels import check_image, describe_png
from harness.program import Program
from harness.server import NO_DRAIN_DELAY, Service, free_url
from harness.signing import sign
from harness.web import request


def check_imgproxy(site: Site) -> None:
    """The `imgproxy` command, first with imgproxy's defaults and then with keys."""
    base, log, local = free_url(), os.path.join(site.directory, "imgproxy"), "/plain/local:///photo.png"
    env = {"IMGPROXY_BIND": base[len("http://"):], "IMGPROXY_LOCAL_FILESYSTEM_ROOT": site.images}
    program = Program(site.program.path, site.program.clock, NO_DRAIN_DELAY)
    service = Service(program, base, log, ["imgproxy"], env)
    check_match("imgproxy accepts unsigned URLs", service.get("/insecure/rs:fill:60:40" + local).size, (60, 40))
    check_match("imgproxy /health", service.get("/health").status, 200)
    drawing = service.get("/insecure/plain/local:///drawing.svg")
    check_match("imgproxy keeps SVG", (drawing.outcome, b"<script" in drawing.body), ((200, "image/svg+xml"), False))
    for path in ("/metrics", "/v1/jobs", "/console/sign-in", "/info/insecure" + local):
        check_match(f"imgproxy does not serve {path}", service.get(path).status >= 400, True)
    check_match("imgproxy health", program.run("imgproxy", "health", env=env).returncode, 0)
    check_match("imgproxy: exit code after SIGTERM", service.stop(), 0)
    check_match("imgproxy health without a server", program.run("imgproxy", "health", env=env).returncode, 1)
    check_match("imgproxy version", bool(re.search(r"\d+\.\d+", program.run("imgproxy", "version").stdout)), True)
    check_match("config show --imgproxy", program.run("config", "show", "--given", "--imgproxy", env=env).returncode, 0)
    flags = [
        "-keypath", site.file("keys", PAIR["key"] + "\n"), "--saltpath", site.file("salts", PAIR["salt"] + "\n"),
        "--presets", site.file("presets", "card=rs:fill:30:20\n"),
    ]
    metrics, bearer = free_url(), {"Authorization": "Bearer hush"}
    more = {
        "IMGPROXY_SECRET": "hush", "IMGPROXY_LICENSE_KEY": "x", "IMGPROXY_PROMETHEUS_BIND": metrics[len("http://"):],
    }
    service = Service(program, base, log, ["imgproxy", *flags], {**env, **more})
    check_match(
        "imgproxy with key, salt and preset files", service.get(sign(PAIR, "/pr:card" + local), bearer).size,
        (30, 20),
    )
    check_match("imgproxy with keys needs a signature", service.get("/insecure" + local, bearer).status, 403)
    check_match("IMGPROXY_SECRET", service.get(sign(PAIR, local)).status, 403)
    described = service.get("/info" + sign(PAIR, "/d:1" + local), bearer)
    check_match("IMGPROXY_LICENSE_KEY", described.json, {"width": 320})
    check_match("IMGPROXY_PROMETHEUS_BIND", request(metrics, "GET", "/metrics").status, 200)
    service.stop()


def check_imgproxy_media(site: Site) -> None:
    """The variables for video and HDR."""
    base, log = free_url(), os.path.join(site.directory, "imgproxy-media")
    env = {
        "IMGPROXY_BIND": base[len("http://"):], "IMGPROXY_LOCAL_FILESYSTEM_ROOT": site.images,
        "IMGPROXY_ENABLE_VIDEO_THUMBNAILS": "true", "IMGPROXY_VIDEO_THUMBNAIL_SECOND": "3",
        "IMGPROXY_VIDEO_THUMBNAIL_KEYFRAMES": "false", "IMGPROXY_PRESERVE_HDR": "true",
    }
    program = Program(site.program.path, site.program.clock, NO_DRAIN_DELAY)
    service = Service(program, base, log, ["imgproxy"], env)
    still = service.get("/insecure/plain/local:///colors.mp4@png")
    check_image("IMGPROXY_VIDEO_THUMBNAIL_SECOND", still, (160, 120), {(40, 30): "green"})
    photos = [service.get(f"/insecure/{options}/plain/local:///gain-map.jpg") for options in ("w:80", "w:80/ph:0")]
    kept = [b"MPF\0" in photo.body for photo in photos]
    check_match("IMGPROXY_PRESERVE_HDR, and ph:0", kept, [True, False])
    service.stop()


def check_imgproxy_metrics(site: Site) -> None:
    """A dashboard that was made for imgproxy finds its series."""
    def total(name: str, label: str = "") -> Optional[float]:
        text = request(metrics, "GET", "/metrics").body.decode()
        series = re.findall(rf"^shop_{name}(\{{.*\}})? (\S+)", text, re.MULTILINE)
        values = [float(value) for labels, value in series if label in labels]
        return sum(values) if values else None

    base, metrics = free_url(), free_url()
    program = Program(site.program.path, site.program.clock, NO_DRAIN_DELAY)
    service = Service(program, base, site.path("imgproxy-metrics"), ["imgproxy"], {
        "IMGPROXY_BIND": base[len("http://"):], "IMGPROXY_PROMETHEUS_BIND": metrics[len("http://"):],
        "IMGPROXY_PROMETHEUS_NAMESPACE": "shop", "IMGPROXY_LOCAL_FILESYSTEM_ROOT": site.images,
        "IMGPROXY_WORKERS": "1", "IMGPROXY_KEY": PAIR["key"], "IMGPROXY_SALT": PAIR["salt"],
    })
    paths = [sign(PAIR, f"/w:177/plain/local:///{name}") for name in ("palette.png", "none.png")]
    responses = [service.get(path) for path in (*paths, paths[0].replace("w:177", "w:178"))]
    check_match("imgproxy's statuses", [response.status for response in responses], [200, 404, 403])
    check_match("imgproxy keeps a palette", describe_png(responses[0]), {"palette": True})
    for name, label, value in [
        ("requests_total", "", 3), ("request_duration_seconds_count", "", 3),
        ("request_duration_seconds_bucket", 'le="+Inf"', 3),
        *(("status_codes_total", f'status="{status}"', 1) for status in (200, 403, 404)),
        ("errors_total", 'type="security"', 1), ("errors_total", 'type="download"', 1), ("workers", "", 1),
        ("workers_utilization", "", 0), ("requests_in_progress", "", 0), ("images_in_progress", "", 0),
    ]:
        check_soon(f"the metric {name} {label}", lambda: total(name, label), value)
    for span in ("queue", "downloading_source_image", "processing_image"):
        check(f"the span {span}", total("request_span_duration_seconds_count", f'span="{span}"'))
    service.stop()

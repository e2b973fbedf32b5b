"""Millrace as a replacement for imgproxy."""
from __future__ import annotations

import os
import re

from harness.checks import check_match
from harness.program import Program
from harness.server import NO_DRAIN_DELAY, Service, free_url
from harness.signing import sign
from harness.web import request
from v0_3.client.site import PAIR, Site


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
    check_match("IMGPROXY_LICENSE_KEY", service.get("/info" + sign(PAIR, local), bearer).json, {"width": 320})
    check_match("IMGPROXY_PROMETHEUS_BIND", request(metrics, "GET", "/metrics").status, 200)
    service.stop()

"""Settings, flags of the server, and the values of the Helm chart."""
from __future__ import annotations

import json

from harness.checks import check_match
from harness.files import read_text
from harness.server import Server
from v0_3.api import original_url
from v0_4.client.helm import CHART, check_values_exist
from v0_5 import RELEASE_DIRECTORY
from v0_5.client.samples import FIRST
from v0_5.client.site import DURATIONS, Site
from v0_5.refusal import check_refused


def check_settings(site: Site) -> None:
    """Durations, new settings and variables, the readiness check, and the description of the API."""
    for at, (text, seconds) in enumerate(DURATIONS.items()):
        check_match(f"the duration {text}", site.server.get(f"/ttl{at}/q.png?w=9").max_age, seconds)
    other = site.file("other.json", json.dumps({
        "Management": {"Oidc": {
            "Issuer": "https://login.example.org", "Audience": "millrace", "RequiredClaims": ["hd=example.org"],
        }},
        "Edge": {"Internal": {"Advertised": "http://2001:db8::1:9000"}},
    }))
    variables = {"METHOD": "dssim", "TARGET": "0.05", "MIN": "41", "MAX": "59", "ALLOWED_ERROR": "0.002"}
    check_match("config check", site.program.run("config", "check", "--settings", other).returncode, 0)
    done = site.program.run(
        "url", "check", "/insecure/w:10/plain/https://example.com/a.jpg", "--imgproxy",
        env={"IMGPROXY_AUTOQUALITY_" + name: value for name, value in variables.items()},
    )
    check_match(
        "IMGPROXY_AUTOQUALITY variables", [value for value in variables.values() if value not in done.stdout], [],
    )
    check_match("scope=local", site.server.get("/health/ready?scope=local").status, 200)
    described = site.server.get("/openapi/v1.json").json["paths"]
    for action in ("trash", "restore", "restore-prefix", "empty-trash", "configure-trash", "preview"):
        check_match(f"OpenAPI describes {action}", "/v1/originals:" + action in described, True)


def check_open_server(site: Site) -> None:
    """--accept-store, --dialect, a null setting, and the pages that can change a server without API keys."""
    data, listed = site.path("open"), "https://app.example.org"
    site.file("open/objects.id", "0" * 32)
    site.file("open/millrace.json", json.dumps({"Pictures": {"AllowOrigins": [listed], "Ttl": None}}))
    check_refused("a server without its store is refused", site.program, data, "--accept-store")
    server = Server(site.program, data, "--open", "--accept-store", "--dialect", "imgix", "--images", site.images)
    response = server.get("/q.png?w=30")
    check_match(
        "--dialect imgix, with the default of a null Ttl", (response.size, bool(response.max_age)), ((30, 20), True),
    )
    for origin, outcome in ((listed, (201, "application/json")), ("https://example.com", (403, "origin-not-allowed"))):
        response = server.call("PUT", original_url("a.png"), FIRST, {"Origin": origin})
        check_match(f"an upload from {origin}", response.outcome, outcome)
    server.stop()


def check_helm_values(_: Site) -> None:
    """A values file that was written for this release still configures the chart."""
    check_values_exist(RELEASE_DIRECTORY)
    templates = [read_text(str(path)) for path in CHART.glob("templates/*.tpl")]
    check_match("a role's imageTag, which has no default", any("imageTag" in text for text in templates), True)

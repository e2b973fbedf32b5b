"""Servers without API keys."""
from __future__ import annotations

import json

from client.outcomes import ABSENT
from client.samples import FIRST, STRIPES
from client.site import Site
from harness.api import original_url
from harness.checks import check, check_match
from harness.images import PHOTO
from harness.refusal import check_refused
from harness.server import Server


def check_open_server(site: Site) -> None:
    flags = ("--open", "--kernels", "1", "--sandbox", "best-effort", "--log", "json")
    server = Server(site.program, site.path("open"), *flags)
    check("serve --open reports that it is ready", "is ready" in server.stdout(), server.output())
    check("no key is required", server.call("POST", "/v1/images:convert?width=5", PHOTO).status == 200)
    job = server.call("POST", "/v1/jobs?width=5", PHOTO, {"Millrace-Tenant": "acme", "Prefer": "wait=30"}).json
    check(
        "Millrace-Tenant selects the owner of a job",
        server.call("GET", job["href"], headers={"Millrace-Tenant": "acme", "Accept": "application/json"}).status == 200
        and server.call("GET", job["href"]).status == 404,
        job,
    )
    check("serve --open exits with code 0 after SIGTERM", server.stop() == 0)
    check("--log json", all(isinstance(json.loads(line), dict) for line in server.stderr().split("\n") if line.strip()))


def check_open_originals(site: Site) -> None:
    """`serve --open --dialect`."""
    data = site.path("open-originals")
    env = {"Pictures__Url__BaseUrl": "original:///", "WebConsole__Enabled": "false"}
    server = Server(site.program, data, "--open", "--dialect", "cloudflare", env=env)
    check_match("an upload without a key", server.call("PUT", "/v1/originals/a.png", STRIPES).status, 201)
    check_match("--dialect cloudflare", server.get("/cdn-cgi/image/width=48/a.png").size, (48, 30))
    check_match("Millrace-Tenant", server.get("/v1/originals/a.png", {"Millrace-Tenant": "other"}).outcome, ABSENT)
    check_match("no storage limit", server.get("/v1/originals").json, {"storedCount": 1, "storedBytesMax": None})
    check_match("WebConsole:Enabled", server.get("/console/sign-in").status >= 400, True)
    server.stop()


def check_open_origins(site: Site) -> None:
    """--accept-store, --dialect, a null setting, and the pages that can change a server without API keys."""
    data, listed = site.path("open-origins"), "https://app.example.org"
    site.file("open-origins/objects.id", "0" * 32)
    site.file("open-origins/millrace.json", json.dumps({"Pictures": {"AllowOrigins": [listed], "Ttl": None}}))
    check_refused("a server without its store is refused", site.program, data, "--accept-store")
    server = Server(site.program, data, "--open", "--accept-store", "--dialect", "imgix", "--images", site.images)
    response = server.get("/q.png?w=30")
    check_match(
        "--dialect imgix, with the default of a null Ttl", (response.size, response.max_age), ((30, 20), 3600),
    )
    for origin, outcome in ((listed, (201, "application/json")), ("https://example.com", (403, "origin-not-allowed"))):
        response = server.call("PUT", original_url("a.png"), FIRST, {"Origin": origin})
        check_match(f"an upload from {origin}", response.outcome, outcome)
    server.stop()

"""Durable jobs."""
from __future__ import annotations

from harness.checks import check_match, check_soon
from v0_3.api import original_url
from v0_3.client.outcomes import JPEG, PNG, WEBP
from v0_3.client.samples import LOGO, PHOTO, SVG
from v0_3.client.site import Site, Tenant


def check_jobs(site: Site) -> None:
    """Job status, originals in jobs, and the request forms that are newly accepted."""
    tenant = Tenant(site, "Jobs")
    tenant.put("50% off.png", PHOTO)
    tenant.put("logo.png", LOGO)
    presets = tenant.call("PUT", "/v1/account/presets", {"presets": {"small": "width=40"}}, {"If-Match": "*"})
    check_match("If-Match: *", presets.status, 200)
    check_soon(
        "a preset in an upload", lambda: tenant.call("POST", "/v1/images:convert?preset=small", PHOTO).size, (40, 25),
    )
    body = {
        "source": "original:///50% off.png", "watermarkSource": "original:///logo.png",
        "transforms": {
            "card": {"width": 80, "format": "jpeg", "watermark": "upload"}, "marked": "preset=small&watermark=upload",
        },
    }
    job = tenant.call("POST", "/v1/jobs", body, {"Idempotency-Key": "order-1"}).json
    again = tenant.call("POST", "/v1/jobs", body, {"Idempotency-Key": '"order-1"'}).json
    check_match("an unquoted Idempotency-Key", again, {"id": job["id"], "statusHref": f"/v1/jobs/{job['id']}/status"})
    tenant.call("DELETE", original_url("50% off.png"))
    check_soon(
        "a job outlives its original", lambda: tenant.call("GET", job["statusHref"]).json, {"state": "succeeded"},
    )
    for name, expected in {"card": (JPEG, (80, 50)), "marked": (PNG, (40, 25))}.items():
        result = tenant.call("GET", f"/v1/jobs/{job['id']}/result/{name}")
        check_match(f"result {name}", (result.outcome, result.size), expected)
    single = tenant.call("POST", "/v1/jobs?width=10", PHOTO).json
    finished = {"id": single["id"], "state": "succeeded", "results": [{"name": "result", "href": str, "width": 10}]}
    check_soon("the status of a job with one result", lambda: tenant.call("GET", single["statusHref"]).json, finished)
    check_match("the job's own URL still redirects", tenant.call("GET", "/v1/jobs/" + single["id"]).status, 303)
    check_match("another tenant's status", Tenant(site, "No jobs").call("GET", single["statusHref"]).status, 404)
    tenant.put("drawing.svg", SVG)
    check_match("f:auto", tenant.image("/f:auto", "logo.png", {"Accept": "image/webp"}).outcome, WEBP)
    check_match("f:bmp", tenant.image("/f:bmp", "logo.png").body[:2], b"BM")
    check_match("f:ico", tenant.image("/f:ico", "logo.png").body[:4], b"\0\0\1\0")
    clean = tenant.image("/f:svg", "drawing.svg")
    check_match(
        "f:svg", (clean.outcome, b"<circle" in clean.body, b"<script" in clean.body),
        ((200, "image/svg+xml"), True, False),
    )
    check_match("Range of a raw URL", tenant.image("/raw:1", "logo.png", {"Range": "bytes=1-3"}).body, b"PNG")
    described = site.server.get("/openapi/v1.json").json["paths"]
    for path in ("/v1/originals", "/v1/originals:sign-upload", "/v1/jobs/{id}/status", "/v1/account/whoami"):
        check_match(f"OpenAPI describes {path}", path in described, True)

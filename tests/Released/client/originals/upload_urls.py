"""Signed upload URLs."""
from __future__ import annotations

from typing import Any

from client.outcomes import BAD, JSON, UNMET
from client.samples import LOCATED, LOGO, PEOPLE, PLACE, TALL
from client.site import Site
from client.tenant import Tenant
from harness.checks import check_match, check_soon
from harness.images import striped_png
from harness.web import Response


def check_upload_urls(site: Site) -> None:
    """Uploads from a browser."""
    tenant, server, origin = Tenant(site, "Browser"), site.server, {"Origin": "https://shop.example"}

    def sign_upload(key: str = "", **fields: Any) -> Response:
        return server.call("POST", "/v1/originals:sign-upload", fields, key=key or tenant.key)

    def upload(grant: Response, image: bytes = LOGO, suffix: str = "") -> Response:
        return server.call("PUT", grant.json["url"][len(server.base):] + suffix, image, origin)

    grant = sign_upload(path="me 1.png", bytesMax=2000, expiresInSeconds=600, singleUse=False)
    fields = {"method": "PUT", "path": "me 1.png", "source": "original:///me 1.png", "bytesMax": 2000, "expiresAt": str}
    check_match("sign-upload", (grant.outcome, grant.json), (JSON, fields))
    check_match("the URL is absolute", grant.json["url"].startswith(server.base + "/"), True)
    asked = {**origin, "Access-Control-Request-Method": "PUT", "Access-Control-Request-Headers": "content-type"}
    preflight = server.call("OPTIONS", grant.json["url"][len(server.base):], None, asked)
    allowed = preflight.headers.get("access-control-allow-origin") in ("*", origin["Origin"])
    check_match("preflight", (preflight.status < 300, allowed), (True, True))
    stored = upload(grant)
    check_match(
        "upload", (stored.status, stored.json, stored.headers),
        (201, {"path": "me 1.png"}, {"access-control-allow-origin": str}),
    )
    check_match("the upload belongs to the tenant", tenant.call("GET", "/v1/originals/me%201.png").body, LOGO)
    check_match("the URL is reusable", upload(grant, TALL).status, 200)
    large = upload(grant, striped_png(40, 40, level=0))
    check_match(
        "above bytesMax", (large.outcome, large.headers),
        ((413, "too-many-bytes"), {"access-control-allow-origin": str}),
    )
    check_match("an altered URL", upload(grant, suffix="AAAA").outcome, (403, "upload-url-invalid"))
    once = sign_upload(path="once.png", overwrite=False, singleUse=False)
    check_match("overwrite: false", (upload(once).status, upload(once, TALL).outcome), (201, UNMET))
    brief = sign_upload(path="late.png", expiresInSeconds=1)
    check_soon("an expired URL", lambda: upload(brief).outcome, (403, "upload-url-expired"))
    check_match("a lifetime of 7 days", sign_upload(path="a", expiresInSeconds=604800).outcome, JSON)
    check_match("a lifetime of 0", sign_upload(path="a", expiresInSeconds=0).outcome, BAD)
    check_match("an invalid path", sign_upload(path="../a").outcome, (400, "bad-original-path"))
    revoked = sign_upload(tenant.new_key("old", ["jobs"]), path="revoked.png")
    check_match("keys revoke, by name", site.command("keys", "revoke", "Browser", "old")[0], 0)
    check_soon("the URL of a revoked key", lambda: upload(revoked).outcome, (403, "upload-url-invalid"))


def check_upload_restrictions(site: Site) -> None:
    """The restrictions of upload URLs."""
    tenant, server = Tenant(site, "Restricted"), site.server

    def sign_upload(**fields: Any) -> str:
        return str(tenant.action("sign-upload", **fields).json["url"][len(server.base):])

    once = sign_upload(path="once.png", formats=["png", "webp"], pixelsMax=200)
    check_match("formats", server.call("PUT", once, PEOPLE).outcome, (415, "format-not-allowed"))
    check_match("pixelsMax", server.call("PUT", once, striped_png(21, 10)).outcome, (422, "too-many-pixels"))
    check_match("singleUse, with a retry", [server.call("PUT", once, LOGO).status for _ in range(2)], [201, 200])
    check_match(
        "singleUse, a second upload", server.call("PUT", once, striped_png(5, 5)).outcome, (403, "upload-url-used"),
    )
    server.call("PUT", sign_upload(path="located.png", removeLocation=True), LOCATED)
    stored = tenant.get("located.png")
    check_match("removeLocation", (stored.size, PLACE in stored.body), ((40, 30), False))
    check_match("an unknown format", tenant.action("sign-upload", path="a", formats=["none"]).outcome, BAD)

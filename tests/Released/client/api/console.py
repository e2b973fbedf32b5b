"""The web console."""
from __future__ import annotations

import urllib.parse

from client.outcomes import HTML
from client.site import Site
from client.tenant import Tenant
from harness.checks import check_match
from harness.files import read_text
from harness.web import Response


def check_console(site: Site) -> None:
    """The routes that people bookmark, and that proxies must pass."""
    tenant, server = Tenant(site, "Console"), site.server
    form = {"Content-Type": "application/x-www-form-urlencoded", "Origin": server.base, "Sec-Fetch-Site": "same-origin"}

    def sign_in(credential: str) -> Response:
        return server.call(
            "POST", "/console/sign-in", urllib.parse.urlencode({"credential": credential}).encode(), form,
        )

    for path in ("/console", "/console/originals", "/console/operator"):
        response = server.get(path)
        for _ in range(3):
            if "location" in response.headers:
                path = response.headers["location"].replace(server.base, "")
                response = server.get(path)
        check_match("the console asks to sign in", (path.split("?")[0], response.outcome), ("/console/sign-in", HTML))
    check_match(
        "sign-in with an unknown key", (sign_in("mr_none").status, "set-cookie" in sign_in("x").headers), (401, False),
    )
    for credential, pages in [
        (tenant.key, ["playground", "originals", "usage", "invoices", "keys"]),
        (read_text(site.data, "operator.secret").strip(), ["operator", "operator/tenants", "operator/plans"]),
    ]:
        response = sign_in(credential)
        cookie = response.headers.get("set-cookie", "")
        check_match("sign-in", (response.status // 100, "httponly" in cookie.lower()), (3, True))
        for page in pages:
            check_match(
                f"/console/{page}", server.get("/console/" + page, {"Cookie": cookie.split(";")[0]}).outcome, HTML,
            )

"""The tutorial, on a server of its own."""
from __future__ import annotations

import json
import re
from typing import Mapping

from client.outcomes import BAD_SIGNATURE, WEBP
from client.samples import FILES, WHOLE
from client.settings import PAIR
from client.site import Site
from harness.checks import check_match, check_soon, check_succeeds
from harness.pixels import describe_png
from harness.polling import wait_for
from harness.server import Server
from harness.signing import sign
from harness.web import parse_json

CARD = {"size": [60, 40], "corners": WHOLE}


def check_getting_started(site: Site) -> None:
    """The first account's originals, pair and presets work without /t/TENANT, also after a move to another server."""
    run, data, backup, moved = site.program.run, *(site.path("tutorial", name) for name in ("data", "backup", "moved"))
    site.file("tutorial/photos/q.png", FILES["q.png"])
    site.file("tutorial/data/millrace.json", '{ "Pictures": { "Site": "first" } }')
    server = Server(site.program, data)
    key = wait_for(lambda: "".join(re.findall(r"\bmr_\w+", server.stdout())[:1]))
    access = ("--data", data, "--key-file", site.file("tutorial/api.key", key + "\n"))
    check_succeeds("originals import", run("originals", "import", site.path("tutorial/photos"), *access))
    pair = parse_json(run("signing-pairs", "create", "first", "--json", "--data", data).stdout)

    def signed(options: str, signing_pair: Mapping[str, str] = pair) -> str:
        return sign(signing_pair, f"/{options}/plain/original:///q.png")

    url = run("url", "sign", "--data", data, "/rs:fill:60:40/plain/original:///q.png").stdout.strip()
    check_match("url sign uses the site's pair", url, server.base + signed("rs:fill:60:40"))
    check_soon("a URL without a tenant", lambda: describe_png(server.get(signed("rs:fill:60:40"))), CARD)
    check_succeeds("url check", run("url", "check", "--data", data, url))
    check_match("a changed URL", server.get(signed("w:60").replace("w:60", "w:61")).outcome, BAD_SIGNATURE)
    check_match("f:auto", server.get(signed("w:60/f:auto"), {"Accept": "image/webp"}).outcome, WEBP)
    tenant = server.get("/v1/account", key=key).json["id"]
    check_match("the URL with /t/", describe_png(server.get(f"/t/{tenant}" + signed("w:60"))), CARD)
    check_succeeds("presets put", run("presets", "put", "first", "card", "width=60", "--data", data))
    check_soon("the site's preset", lambda: describe_png(server.get(signed("pr:card"))), CARD)
    check_succeeds("backup", run("backup", backup, "--data", data))
    check_match("exit code after SIGTERM", server.stop(), 0)

    check_succeeds("restore", run("restore", backup, "--data", moved))
    pictures = {
        "Site": "first", "SigningPairs": [{"Key": PAIR["key"], "Salt": PAIR["salt"]}],
        "Url": {"Presets": ["thumb=w:60"]},
    }
    site.file("tutorial/moved/millrace.json", json.dumps({"Pictures": pictures}))
    server = Server(site.program, moved)
    check_match("the signatures stay valid", describe_png(server.get(signed("pr:card"))), CARD)
    check_match("the settings' pair and preset", describe_png(server.get(signed("pr:thumb", PAIR))), CARD)
    converted = server.call("POST", "/v1/images:convert?preset=thumb", FILES["q.png"], key=key)
    check_match("the settings' preset in an upload", describe_png(converted), CARD)
    server.stop()

"""The management service of a region, and its commands."""
from __future__ import annotations

import os
import re
from typing import Any, Dict, Tuple

from client.outcomes import HTML
from client.settings import PLAN
from client.site import Site
from harness.checks import check, check_match, check_soon
from harness.files import read_text, write_file
from harness.polling import wait_for
from harness.server import Process, Service, free_url
from harness.web import Response, parse_json, request


def check_regions(site: Site) -> None:
    """Region records in a management service. Nothing connects to their addresses."""
    base, log, eu, us = free_url(), os.path.join(site.directory, "manage"), free_url(), free_url()
    token = site.file("owner.token", "0123456789abcdef" * 4)
    settings = {"Management__Serving__DrainDelay": "00:00:00", "Management__Callers__OwnerFile": token}
    service = Service(site.program, base, log, ["manage", "--urls", base, "--database", log + ".db"], settings)

    def command(*arguments: str) -> Tuple[int, Any]:
        result = site.program.run(
            *arguments, "--json", env={"MILLRACE_MANAGEMENT": base, "MILLRACE_TOKEN": read_text(token)},
        )
        return result.returncode, parse_json(result.stdout)

    def feed(credential: str) -> Response:
        return service.get("/feed/v1/purges?reader=edge-1&role=edge&region=eu&after=0&waitMs=0", key=credential)

    code, created = command(
        "regions", "create", "eu", "--url", eu, "--store", eu + "/usage-eu", "--store-region", "eu-west-1",
        "--ledger", eu + "/ledger-eu", "--ledger-region", "eu-west-1",
    )
    record: Dict[str, Any] = {
        "name": "eu", "store": {"bucket": "usage-eu", "signingRegion": "eu-west-1"}, "ledger": {"table": "ledger-eu"},
    }
    check_match("regions create", (code, created), (0, {**record, "credential": str, "createdAt": str}))
    check_match("a second region", command("regions", "create", "us", "--url", us, "--store", us + "/usage-us")[0], 0)
    check_match("regions show", command("regions", "show", "eu"), (0, {**record, "credential": None, "liveEdges": 0}))
    check_match(
        "regions change", command("regions", "change", "us", "--store", us + "/other")[1],
        {"store": {"bucket": "other"}},
    )
    command("plans", "put", "shop", site.file("plan.json", PLAN))
    restricted = command("tenants", "create", "--name", "Clinic", "--plan", "shop", "--regions", "eu")
    check_match("tenants create --regions", restricted, (0, {"regions": ["eu"]}))
    key = command("keys", "create", "Clinic", "--scopes", "account")[1]["key"]
    me = service.get("/v1/account/whoami", key=key).json
    check_match(
        "whoami names the tenant's regions", me, {"publicUrl": eu, "regions": [{"name": "eu", "publicUrl": eu}]},
    )
    check_match(
        "a purge through management", service.call("POST", "/v1/account/purges", {"tag": "a"}, key=key).status, 202,
    )
    purges = {"purges": [{"position": int, "at": str, "scope": str}], "hasMore": False}
    check_match("the purge feed", feed(created["credential"]).json, purges)
    rotated = command("regions", "rotate", "eu", "--overlap", "0")[1]
    check_soon(
        "regions rotate", lambda: (feed(rotated["credential"]).status, feed(created["credential"]).status), (200, 401),
    )
    check_match("a tenant's only region cannot be removed", command("regions", "remove", "eu")[0], 1)
    check_match("tenants change --all-regions", command("tenants", "change", "Clinic", "--all-regions")[0], 0)
    check_match("regions remove", command("regions", "remove", "eu")[0], 0)
    check_match(
        "regions list", command("regions", "list"),
        (0, [{"name": "eu", "removedAt": str}, {"name": "us", "removedAt": None}]),
    )
    check_match("the console of management", service.get("/console/sign-in").outcome, HTML)
    check_match("manage: exit code after SIGTERM", service.stop(), 0)


def check_management_role(site: Site) -> None:
    """Runs `millrace manage` with SQLite."""
    secret, database, seal, log = (site.path("role", name) for name in ("region", "m.db", "seal", "manage"))
    os.chmod(write_file(secret, "a secret of the region\n"), 0o600)
    base, command = free_url(), ["manage", "--database", database, "--seal-file", seal]
    process = Process(site.program, [*command, "--urls", base, "--secret-file", secret, "--log", "json"], log)

    def status_with(token: str) -> int:
        return request(base, "GET", "/admin/v1/tenants", key=token).status

    first = wait_for(lambda: re.search(r"mo_[\w-]+", process.stdout()), 120)
    if check("manage prints the first owner token", first, process.stderr()) and first:
        check("the first owner token is accepted", status_with(first.group()) == 200)
        result = site.program.run(*command, "--reset-token")
        check(
            "--reset-token replaces the token",
            result.returncode == 0
            and wait_for(lambda: status_with(result.stdout.strip()) == 200, 10)
            and status_with(first.group()) == 401,
            result,
        )
    check("manage exits with code 0 after SIGTERM", process.stop() == 0)

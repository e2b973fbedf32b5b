"""Other ways to run the service: without API keys, and management as a separate process."""
from __future__ import annotations

import json
import os
import re

from harness.checks import check
from harness.images import PHOTO
from harness.polling import wait_for
from harness.program import Program
from harness.server import NO_DRAIN_DELAY, Process, Server, free_url
from v0_1.client.api import Api


def check_open_server(program: Program, directory: str) -> None:
    flags = ("--open", "--kernels", "1", "--sandbox", "best-effort", "--log", "json")
    server = Server(program, os.path.join(directory, "open"), *flags, env=NO_DRAIN_DELAY)
    check("serve --open reports that it is ready", "is ready" in server.stdout(), server.output())
    api = Api(server.base)
    check("no key is required", api("POST", "/v1/images:convert?width=5", PHOTO).status == 200)
    job = api("POST", "/v1/jobs?width=5", PHOTO, {"Millrace-Tenant": "acme", "Prefer": "wait=30"}).json
    check(
        "Millrace-Tenant selects the owner of a job",
        api("GET", job["href"], headers={"Millrace-Tenant": "acme", "Accept": "application/json"}).status == 200
        and api("GET", job["href"]).status == 404,
        job,
    )
    check("serve --open exits with code 0 after SIGTERM", server.stop() == 0)
    check("--log json", all(isinstance(json.loads(line), dict) for line in server.stderr().split("\n") if line.strip()))


def check_management_role(program: Program, directory: str) -> None:
    """Runs `millrace manage` with SQLite."""
    secret, database, seal, log = (os.path.join(directory, name) for name in ("region", "m.db", "seal", "manage"))
    with open(os.open(secret, os.O_CREAT | os.O_WRONLY, 0o600), "w") as file:
        file.write("a secret of the region\n")
    base, command = free_url(), ["manage", "--database", database, "--seal-file", seal]
    process = Process(program, [*command, "--urls", base, "--secret-file", secret, "--log", "json"], log)

    def status_with(token: str) -> int:
        return Api(base, token)("GET", "/admin/v1/tenants").status

    first = wait_for(lambda: re.search(r"mo_[\w-]+", process.stdout()), 120)
    if check("manage prints the first owner token", first, process.stderr()) and first:
        check("the first owner token is accepted", status_with(first.group()) == 200)
        result = program.run(*command, "--reset-token")
        check(
            "--reset-token replaces the token",
            result.returncode == 0
            and wait_for(lambda: status_with(result.stdout.strip()) == 200, 10)
            and status_with(first.group()) == 401,
            result,
        )
    check("manage exits with code 0 after SIGTERM", process.stop() == 0)

"""Runs the client of release 0.1 against new servers."""
from __future__ import annotations

import json
import os
import re

from harness.checks import check, run_section
from harness.clock import Clock
from harness.program import Program
from harness.server import Server
from v0_1.client.account import check_account
from v0_1.client.api import Api
from v0_1.client.commands import check_commands
from v0_1.client.conversions import check_conversions
from v0_1.client.health import check_health
from v0_1.client.jobs import check_jobs
from v0_1.client.management import check_management
from v0_1.client.receiver import Receiver
from v0_1.client.roles import check_management_role, check_open_server
from v0_1.client.shell import Shell
from v0_1.client.usage import check_usage
from v0_1.client.webhooks import check_webhooks

# Chosen so that no hour, day or billing month ends during the run.
RELEASE_DAY = "2026-12-19T12:10:00Z"


def create_data_directory(directory: str) -> str:
    """Writes settings that allow outbound HTTP to loopback and enable the archive."""
    data = os.path.join(directory, "data")
    os.makedirs(data)
    with open(os.path.join(data, "millrace.json"), "w", encoding="utf-8") as file:
        outbound = {"AllowedNetworks": ["127.0.0.0/8"], "AllowHttp": True}
        archive = {"Store": {"Files": {"Folder": os.path.join(directory, "cold")}}}
        json.dump({"Outbound": outbound, "Archive": archive}, file)
    return data


def run(binary: str, directory: str) -> None:
    program = Program(binary, Clock(RELEASE_DAY))
    receiver, server = Receiver(program.clock), Server(program, create_data_directory(directory))
    check("the server reports that it is ready", "is ready" in server.stdout(), server.output())
    key = re.search(r"Bearer (mr_\w+)", server.stdout())
    check("the first startup prints an API key", key, server.stdout())
    api = Api(server.base, key.group(1) if key else "")
    admin = Api(server.management_url, server.operator_secret)
    run_section(check_conversions, api)
    run_section(check_jobs, api, receiver)
    run_section(check_webhooks, api, receiver)
    run_section(check_account, api)
    run_section(check_management, admin, api)
    run_section(check_usage, api, admin)
    run_section(check_health, api, server)
    run_section(check_commands, Shell(program, server, directory), api.key, receiver)
    check("serve exits with code 0 after SIGTERM", server.stop() == 0)
    run_section(check_open_server, program, directory)
    run_section(check_management_role, program, directory)

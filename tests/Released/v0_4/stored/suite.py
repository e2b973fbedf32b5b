"""Opens the data and the backup of release 0.4.

November 2026 is billed, and December is sealed but not billed. The subdirectory sources/ has the files of local:///
URLs. `millrace backup` wrote the subdirectory backup/ while the server was running, before the last changes. A strike
belongs to one build of the kernel, so a later release must list and release the stored strikes, but need not reject
those images.
"""
from __future__ import annotations

import json
import os
import shutil
from typing import Any

from harness.api import AdminServer, original_url
from harness.checks import check_match, run_section, run_sections
from harness.clock import Clock
from harness.files import extract_data, read_text
from harness.program import Program
from v0_3.stored.billing import check_bills
from v0_3.stored.records import check_records
from v0_4 import RELEASE_DIRECTORY
from v0_4.stored.originals import check_originals, check_retries, check_scopes, check_upload_urls
from v0_4.stored.records import check_budgets, check_strikes, check_unfinished_jobs, check_urls

# The first checks compare totals and listings, so they run before those that write.
CHECKS = (
    check_records, check_originals, check_urls, check_retries, check_scopes, check_upload_urls, check_budgets,
    check_strikes,
)


def run(binary: str, directory: str) -> None:
    data, copy = os.path.join(directory, "data"), os.path.join(directory, "copy")
    for destination in (data, copy):
        extract_data(RELEASE_DIRECTORY, destination)
    fixture = json.loads(read_text(RELEASE_DIRECTORY, "expect.json"))

    def start_clock() -> Program:
        return Program(binary, Clock(fixture["clock"], shift_file_times=False))

    program = start_clock()
    check_match("config check, exit code", program.run("config", "check", "--data", data).returncode, 0)
    run_sections((check_bills, check_server), program, data, fixture)
    for section in (check_backup, check_updated_backup, check_damaged_backup):
        run_section(section, start_clock(), copy, fixture)


def check_server(program: Program, data: str, fixture: Any) -> None:
    server = AdminServer(program, data, "--images", os.path.join(data, "sources"))
    run_sections((*CHECKS, check_unfinished_jobs), server, fixture)
    check_match("exit code after SIGTERM", server.stop(), 0)


def check_backup(program: Program, data: str, fixture: Any) -> None:
    """The release's backup is restored with everything that the server had at that time."""
    backup, restored = os.path.join(data, "backup"), data + "-restored"
    result = program.run("restore", backup, "--data", restored)
    if not check_match("restore", (result.returncode, result.stderr if result.returncode else ""), (0, "")):
        return
    then = {**fixture, "originals": fixture["backup"]["originals"]}
    run_section(check_bills, program, restored, then)
    server = AdminServer(program, restored, "--images", os.path.join(data, "sources"))
    run_sections(CHECKS, server, then)
    check_match("exit code after SIGTERM", server.stop(), 0)


def check_updated_backup(program: Program, data: str, fixture: Any) -> None:
    """A scheduled backup keeps working after an upgrade: the release's backup is updated and restored."""
    backup, restored = shutil.copytree(os.path.join(data, "backup"), data + "-backup"), data + "-updated"
    check_match("updated backup: backup", program.run("backup", backup, "--data", data).returncode, 0)
    check_match("updated backup: restore", program.run("restore", backup, "--data", restored).returncode, 0)
    server = AdminServer(program, restored, "--images", os.path.join(data, "sources"))
    run_section(check_originals, server, fixture)
    server.stop()


def check_damaged_backup(program: Program, data: str, fixture: Any) -> None:
    """The release's checksums are still verified. A damaged image is left out, and the rest is restored."""
    backup, restored = shutil.copytree(os.path.join(data, "backup"), data + "-damaged"), data + "-partial"
    damage, key = fixture["backup"]["damage"], fixture["keys"]["acme"]
    with open(os.path.join(backup, damage["file"]), "r+b") as file:
        file.write(b"damage")
    check_match("damaged backup: restore", program.run("restore", backup, "--data", restored).returncode, 1)
    server = AdminServer(program, restored, "--images", os.path.join(data, "sources"))
    check_match(
        "the damaged original", server.get(original_url(damage["path"]), key=key).outcome, (500, "original-corrupt"),
    )
    check_match("another original", server.get(original_url(damage["intact"]), key=key).status, 200)
    server.stop()

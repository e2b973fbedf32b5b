"""Opens the data of release 0.3.

The subdirectory sources/ has the files of local:/// URLs. The subdirectory global/ has the database of a
`millrace manage` with region records. Nothing connects to the addresses in those records.
"""
from __future__ import annotations

import json
import os
import threading
from typing import Any

from harness.api import AdminServer
from harness.checks import check_match, run_section, run_sections
from harness.clock import Clock
from harness.files import extract_data, read_text
from harness.program import Program
from v0_3.stored.billing import check_bills
from v0_3.stored.delivery import check_purges, check_urls
from v0_3.stored.originals import check_cleanup, check_originals, check_resumed, check_upload_urls, check_writes
from v0_3.stored.records import check_records, check_regions

RELEASE_DIRECTORY = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))

# Three hours after the clock in expect.json, when the replaced originals are due for removal.
CLEANUP_TIME = "2026-12-27T01:00:00Z"


def run(binary: str, directory: str) -> None:
    data, copy = os.path.join(directory, "data"), os.path.join(directory, "copy")
    for destination in (data, copy):
        extract_data(RELEASE_DIRECTORY, destination)
    fixture = json.loads(read_text(RELEASE_DIRECTORY, "expect.json"))
    later = Program(binary, Clock(CLEANUP_TIME, shift_file_times=False))
    cleanup = threading.Thread(target=run_section, args=(check_cleanup, later, copy, fixture), daemon=True)
    cleanup.start()
    program = Program(binary, Clock(fixture["clock"], shift_file_times=False))
    check_match("config check, exit code", program.run("config", "check", "--data", data).returncode, 0)
    run_sections((check_bills, check_server), program, data, fixture)
    run_section(check_regions, program, os.path.join(data, "global"), fixture)
    cleanup.join()


def check_server(program: Program, data: str, fixture: Any) -> None:
    server = AdminServer(program, data, "--images", os.path.join(data, "sources"))
    # The purges count the release's cache entries, so they must run before those images are requested.
    run_sections((check_records, check_originals, check_purges, check_urls), server, fixture)
    run_sections((check_upload_urls, check_writes, check_resumed), server, fixture)
    check_match("exit code after SIGTERM", server.stop(), 0)

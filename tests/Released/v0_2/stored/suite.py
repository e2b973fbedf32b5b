"""Opens the data of release 0.2. The source images are in the originals/ subdirectory of the data."""
from __future__ import annotations

import json
import os

from harness.checks import check_equal, run_section
from harness.clock import Clock
from harness.files import extract_data, read_text
from harness.program import Program
from harness.server import Server
from v0_2.stored.billing import check_bills, check_export, check_usage_api
from v0_2.stored.delivery import check_invalidation, check_purges, check_urls
from v0_2.stored.jobs import check_jobs
from v0_2.stored.tenants import check_tenants

RELEASE_DIRECTORY = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))

# 15 minutes after the data was written. No job or usage row has expired.
RELEASE_DAY = "2026-12-25T19:30:00Z"


def run(binary: str, directory: str) -> None:
    data = os.path.join(directory, "data")
    extract_data(RELEASE_DIRECTORY, data)
    expected = json.loads(read_text(RELEASE_DIRECTORY, "expect.json"))
    program = Program(binary, Clock(RELEASE_DAY, shift_file_times=False))
    check_equal("config check, exit code", program.run("config", "check", "--data", data).returncode, 0)
    check_bills(program, data, expected)
    check_export(program, data, expected)
    server = Server(program, data, "--images", os.path.join(data, "originals"))
    # The purges count the release's cache entries, so they must run before any image is requested.
    for section in (check_tenants, check_usage_api, check_jobs, check_purges, check_urls, check_invalidation):
        run_section(section, server, expected)
    check_equal("exit code after SIGTERM", server.stop(), 0)

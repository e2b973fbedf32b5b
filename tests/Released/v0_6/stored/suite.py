"""Opens the data and the backups of release 0.6. The archive has these entries:

    data/       A single server with `Pictures:Site`. It has focal points (live, moved, copied and in the trash), a
                trash that has evicted files, unfinished jobs, cached results, and the usage of December 2026.
    backup/     A backup that was made after that server had stopped.
    s3-backup/  The backup of a running server with `Storage:S3`, without the bucket.
"""
from __future__ import annotations

import json
import os
import shutil
from typing import Any

from harness.api import AdminServer
from harness.checks import check_match, check_succeeds, run_sections
from harness.clock import Clock
from harness.files import extract_data, read_text
from harness.polling import wait_for
from harness.program import Program
from harness.recorded import check_cached, check_request
from harness.refusal import check_refused
from harness.server import NO_DRAIN_DELAY
from v0_6 import RELEASE_DIRECTORY

# The groups of requests in expect.json that a complete data directory answers, in the order of their effects.
GROUPS = ("accounts", "originals", "urls", "jobs", "trash", "evicted")


def run(binary: str, directory: str) -> None:
    root = os.path.join(directory, "release")
    extract_data(RELEASE_DIRECTORY, root)
    fixture = json.loads(read_text(RELEASE_DIRECTORY, "expect.json"))
    program = Program(binary, Clock(fixture["clock"], shift_file_times=False), NO_DRAIN_DELAY)
    # The first check copies the data directory, so it runs before the build under test has changed it.
    run_sections((check_lost_queue, check_server, check_backup, check_s3_backup), program, root, fixture)


def check_requests(server: AdminServer, fixture: Any, *groups: str) -> None:
    """Repeats the recorded requests, and compares the recorded parts of each response."""
    for group in groups:
        if group == "jobs":
            wait_for_jobs(server, fixture)
        for recorded in fixture["requests"][group]:
            check_request(server, fixture, recorded)


def wait_for_jobs(server: AdminServer, fixture: Any) -> None:
    results = [expected["path"] for expected in fixture["requests"]["jobs"]]
    wait_for(lambda: all(server.get(path, key=fixture["keys"]["first"]).status != 409 for path in results), 90)


def check_lost_queue(program: Program, root: str, fixture: Any) -> None:
    """Without the queue, only the release's entries in `open-jobs/` lead to the unfinished jobs."""
    data = os.path.join(root, "lost-queue")
    shutil.copytree(os.path.join(root, "data"), data, ignore=shutil.ignore_patterns("queue.db*"))
    server = AdminServer(program, data, env={"Edge__Jobs__RecoveryInterval": "1s"})
    check_requests(server, fixture, "jobs")
    server.stop()


def check_server(program: Program, root: str, fixture: Any) -> None:
    data = os.path.join(root, "data")
    server = AdminServer(program, data)
    for option, value, count in fixture["cached"]:
        check_cached(program, data, option, value, count)
    check_requests(server, fixture, *GROUPS)
    check_match("exit code after SIGTERM", server.stop(), 0)
    check_succeeds("bill seal", program.run("bill", "seal", "--data", data))
    check_succeeds("bill reconcile", program.run("bill", "reconcile", "--period", "2026-12", "--data", data))


def check_backup(program: Program, root: str, fixture: Any) -> None:
    """The backup is restored whole, and a scheduled backup keeps working after an upgrade, without --force."""
    backup, restored = os.path.join(root, "backup"), os.path.join(root, "restored")
    check_succeeds("restore", program.run("restore", backup, "--data", restored))
    server = AdminServer(program, restored)
    check_requests(server, fixture, *GROUPS)
    server.stop()
    check_succeeds("update the backup", program.run("backup", backup, "--data", os.path.join(root, "data")))


def check_s3_backup(program: Program, root: str, fixture: Any) -> None:
    """The restored server expects its bucket. If told to do without it, it still has its tenants, keys and usage."""
    restored = os.path.join(root, "s3-restored")
    check_succeeds("restore s3-backup", program.run("restore", os.path.join(root, "s3-backup"), "--data", restored))
    check_refused("a server without its bucket is refused", program, restored, "--accept-store")
    server = AdminServer(program, restored, "--accept-store")
    check_requests(server, fixture, "s3")
    server.stop()

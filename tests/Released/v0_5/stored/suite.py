"""Opens the data and the backup of release 0.5. The archive has these entries:

    data/         A single server. It has trashes with four periods, one of them above 32 MiB, names in both Unicode
                  forms, mounts of `imagesharp` and `imgix`, durations with units, an unfinished job with new
                  parameters, set-aside files, a damaged usage journal, and a usage segment with two row groups.
                  December 2026 is neither sealed nor billed.
    sources/      The files of `local:///` URLs.
    backup/       Written by `millrace backup` while the server was running, before the last changes.
    interrupted/  A restore of that backup that was killed.
    forked.db     The objects.db of a copy from before the backup, which has received more writes than the server.
    bucket/       The file in which a server with `Storage:S3` records its bucket.
"""
from __future__ import annotations

import json
import os
import shutil
from typing import Any

from harness.api import AdminServer, sha256
from harness.checks import check_match, check_succeeds, run_sections
from harness.clock import Clock
from harness.files import extract_data, read_text, write_file
from harness.polling import wait_for
from harness.program import Program
from harness.refusal import check_refused
from harness.server import NO_DRAIN_DELAY, free_url
from harness.web import parse_json
from v0_3.stored.records import compare
from v0_4.stored.originals import check_originals
from v0_5 import RELEASE_DIRECTORY
from v0_5.stored.trash import check_expiry, check_peak, check_periods, check_trash


def run(binary: str, directory: str) -> None:
    root = os.path.join(directory, "release")
    extract_data(RELEASE_DIRECTORY, root)
    fixture = json.loads(read_text(RELEASE_DIRECTORY, "expect.json"))
    program = Program(binary, Clock(fixture["clock"], shift_file_times=False), NO_DRAIN_DELAY)
    # These checks copy the data directory, so they run before the build under test has changed it.
    run_sections((check_identity, check_forked_backup), program, root, fixture)
    run_sections((check_bill, check_server, check_restore, check_updated_backup), program, root, fixture)


def check_identity(program: Program, root: str, _: Any) -> None:
    """The store and the bucket that the release recorded are still expected."""
    other = shutil.copytree(os.path.join(root, "data"), os.path.join(root, "other"))
    write_file(os.path.join(other, "objects.id"), "0" * 32)
    check_refused("a server with another store is refused", program, other, "--accept-store")
    bucket = {
        "Storage__S3__Bucket": "images", "Storage__S3__Prefix": "other/", "Storage__S3__Endpoint": free_url(),
        "Storage__S3__Region": "us-east-1", "AWS_ACCESS_KEY_ID": "unused", "AWS_SECRET_ACCESS_KEY": "unused",
    }
    data = os.path.join(root, "bucket")
    check_refused("a server with another prefix is refused", program, data, "--accept-store", bucket)


def check_forked_backup(program: Program, root: str, _: Any) -> None:
    """Only the stamp in the release's backup shows that the fork does not descend from it."""
    fork, backup = shutil.copytree(os.path.join(root, "data"), os.path.join(root, "fork")), os.path.join(root, "backup")
    shutil.copyfile(os.path.join(root, "forked.db"), os.path.join(fork, "objects", "objects.db"))
    before = read_text(backup, "SHA256SUMS")
    result = program.run("backup", backup, "--data", fork)
    check_match("a backup of the fork is refused", (result.returncode, "--force" in result.stderr), (2, True))
    check_match("the backup is unchanged", read_text(backup, "SHA256SUMS"), before)


def check_bill(program: Program, root: str, fixture: Any) -> None:
    """The build under test seals December, so it reads every row group of the release's segments."""
    data, output = os.path.join(root, "data"), os.path.join(root, "invoices")
    for arguments in (("seal",), ("--period", "2026-12", "--out", output), ("reconcile", "--period", "2026-12")):
        check_succeeds(f"bill {arguments[0]}", program.run("bill", *arguments, "--data", data))
    for number, expected in fixture["invoices"].items():
        invoice = parse_json(read_text(output, number + ".json"))
        check_match(f"invoice {number}", invoice.get("value", invoice), expected)


def check_server(program: Program, root: str, fixture: Any) -> None:
    data, sweep = os.path.join(root, "data"), {"Edge__Originals__SweepInterval": "1s"}
    server = AdminServer(program, data, "--images", os.path.join(root, "sources"), env=sweep)
    run_sections((check_originals, check_requests, check_periods, check_expiry, check_peak), server, fixture)
    run_sections((check_trash, check_job), server, fixture)
    check_match("exit code after SIGTERM", server.stop(), 0)
    for name, digest in fixture["kept"].items():
        with open(os.path.join(data, name), "rb") as file:
            check_match(f"{name} is kept", sha256(file.read()), digest)


def check_requests(server: AdminServer, fixture: Any) -> None:
    """Mounts, presets and their signed URLs, both Unicode forms, and retries of writes that the release completed."""
    for expected in fixture["requests"]:
        key = fixture["keys"].get(expected.get("key"), "")
        response = server.call(expected["method"], expected["path"], expected.get("body"), expected.get("request"), key)
        compare(expected["about"], response, expected)


def check_job(server: AdminServer, fixture: Any) -> None:
    """A job that the release accepted but did not run is completed with its parameters."""
    url, key = "/v1/jobs/" + fixture["job"]["id"], fixture["keys"]["acme"]
    wait_for(lambda: server.get(url + "/status", key=key).json.get("state") not in ("accepted", "working"), 120)
    for name, size in fixture["job"]["sizes"].items():
        check_match(f"the job's result {name}", server.get(f"{url}/result/{name}", key=key).size, size)


def check_restore(program: Program, root: str, fixture: Any) -> None:
    """The release's interrupted restore is recognized and finished, with the trash of that time."""
    target = os.path.join(root, "interrupted")
    check_refused("a server does not start before the restore has finished", program, target, "restore")
    if not check_succeeds("restore", program.run("restore", os.path.join(root, "backup"), "--data", target)):
        return
    server = AdminServer(program, target, "--images", os.path.join(root, "sources"))
    run_sections((check_originals, check_periods, check_trash), server, {**fixture, **fixture["backup"]})
    server.stop()


def check_updated_backup(program: Program, root: str, _: Any) -> None:
    """A scheduled backup keeps working after an upgrade, without --force."""
    backup, data = os.path.join(root, "backup"), os.path.join(root, "data")
    check_succeeds("update the backup", program.run("backup", backup, "--data", data))

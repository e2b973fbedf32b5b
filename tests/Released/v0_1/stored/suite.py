"""Opens the data of release 0.1 at two dates, each time from a fresh copy."""
from __future__ import annotations

import os

from harness.checks import check, check_equal
from harness.server import NO_DRAIN_DELAY, Server
from v0_1.stored import billing, jobs, tenants, usage
from v0_1.stored.fixture import Fixture

# 25 minutes after the data was written. No job, upload or poison entry has expired.
RELEASE_DAY = "2026-12-19T00:30:00Z"
# December can be billed. The upload, the cancelled job and the jobs from November have expired.
NEXT_MONTH = "2027-01-05T12:00:00Z"


def run(binary: str, directory: str) -> None:
    on_release_day(Fixture(binary, os.path.join(directory, "release-day"), RELEASE_DAY))
    in_next_month(Fixture(binary, os.path.join(directory, "next-month"), NEXT_MONTH))


def on_release_day(fixture: Fixture) -> None:
    billing.check_november(fixture)
    usage.check_export(fixture)
    server = start_server(fixture)
    tenants.check_tenants(fixture, server)
    jobs.check_jobs(fixture, fixture.expected["jobs"])
    jobs.check_interrupted_job(fixture)
    usage.check_usage_api(fixture)
    jobs.check_upload(fixture)
    jobs.check_deliveries(fixture)
    jobs.check_poison(fixture, server)
    check_equal("exit code after SIGTERM", server.stop(), 0)


def in_next_month(fixture: Fixture) -> None:
    billing.check_december(fixture)
    server = start_server(fixture)
    tenants.check_tenants(fixture, server)
    jobs.check_expiry(fixture, NEXT_MONTH)
    jobs.check_expired_upload(fixture)
    check_equal("exit code after SIGTERM", server.stop(), 0)


def start_server(fixture: Fixture) -> Server:
    server = Server(fixture.program, fixture.data, env=NO_DRAIN_DELAY)
    check("the server reports that it is ready", "is ready" in server.stdout(), server.output())
    fixture.base = server.base
    return server

"""Usage records, read through the export command and the account API."""
from __future__ import annotations

import json
from typing import Dict, List

from harness.checks import check_equal
from harness.clock import parse_time
from v0_1.stored.fixture import Fixture

PERIODS = (("2026-11-30T22:00:00Z", "2026-11-30T23:00:00Z"), ("2026-12-19T00:00:00Z", "2026-12-19T00:03:00Z"))


def check_export(fixture: Fixture) -> None:
    period = ("--from", "2026-11-30", "--to", "2026-12-19T00:03:00Z")
    result = fixture.command("usage", "export", *period, "--form", "openmeter", "--even-if-incomplete")
    check_equal("usage export, exit code", result.returncode, 0)
    actual: Dict[str, List[int]] = {}
    for event in map(json.loads, result.stdout.splitlines()):
        data = event["data"]
        totals = actual.setdefault("|".join((event["subject"], event["time"], data["lane"], data["class"])), [0] * 5)
        for index, field in enumerate(("answers", "billable", "bytes_in", "bytes_out", "pixels")):
            totals[index] += data[field]
    expected = fixture.expected["usage"]["rows"]
    for key, totals in expected.items():
        check_equal(f"usage {key}", actual.get(key), totals)
    check_equal("unexpected usage rows", sorted(set(actual) - set(expected)), [])


def check_usage_api(fixture: Fixture) -> None:
    """Checks that each tenant sees its own usage, per minute."""
    for name, tenant in fixture.expected["tenants"].items():
        for start, end in PERIODS:
            expected = {}
            for key, totals in fixture.expected["usage"]["rows"].items():
                tenant_id, minute, lane, usage_class = key.split("|")
                if tenant_id == tenant["id"] and parse_time(start) <= parse_time(minute) < parse_time(end):
                    expected[f"{minute}|{lane}|{usage_class}"] = totals
            path = f"/v1/account/usage?granularity=minute&from={start}&to={end}"
            fields = ("answers", "billable", "bytesIn", "bytesOut", "pixels")
            actual = {
                f"{row['at']}|{row['lane']}|{row['class']}": [row[field] for field in fields]
                for row in fixture.request("GET", path, tenant["key"]).json.get("usage", [])
            }
            check_equal(f"usage API for {name}, from {start}", actual, expected)

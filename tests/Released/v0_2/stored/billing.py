"""Usage and invoices. The release billed October 2026; it sealed November but did not bill it."""
from __future__ import annotations

import json
from typing import Any

from harness.checks import check, check_equal
from harness.invoices import check_invoice_digests, check_invoices
from harness.program import Program
from harness.server import Server
from harness.web import request

USAGE_FIELDS = ("answers", "billable", "bytesIn", "bytesOut", "pixels")


def check_bills(program: Program, data: str, expected: Any) -> None:
    for month, invoices in expected["invoices"].items():
        output = f"{data}-{month}"
        result = program.run("bill", "--period", month, "--out", output, "--data", data)
        if not check(f"bill --period {month} succeeds", result.returncode == 0, result):
            continue
        for number in check_invoices(month, output, invoices):
            check_invoice_digests(output, number, invoices[number].get("sha256", {}))
        result = program.run("bill", "reconcile", "--period", month, "--data", data)
        check_equal(f"bill reconcile --period {month}, exit code", result.returncode, 0)


def check_export(program: Program, data: str, expected: Any) -> None:
    """Checks the hourly totals and their event IDs, which external billing systems use for deduplication."""
    period = ("--from", "2026-10-01", "--to", "2026-12-01")
    result = program.run("usage", "export", "--data", data, *period, "--form", "openmeter", "--by", "hour")
    check_equal("usage export --by hour, exit code", result.returncode, 0)
    events = {event["id"]: event for event in map(json.loads, result.stdout.splitlines())}
    check_equal("usage export --by hour, event IDs", sorted(events), sorted(expected["events"]))
    for event_id, fields in expected["events"].items():
        event = events.get(event_id, {})
        actual = {"subject": event.get("subject"), "time": event.get("time"), **event.get("data", {})}
        check_equal(f"event {event_id}", {field: actual.get(field) for field in fields}, fields)


def check_usage_api(server: Server, expected: Any) -> None:
    for name, days in expected["usage"].items():
        for day, totals in days.items():
            path = f"/v1/account/usage?granularity=hour&from={day}&to={day}T23:00:00Z"
            rows = request(server.base, "GET", path, key=expected["keys"][name]["key"]).json.get("usage", [])
            actual = {f"{row['lane']}|{row['class']}": [row[field] for field in USAGE_FIELDS] for row in rows}
            check_equal(f"usage of {name} on {day}", actual, totals)

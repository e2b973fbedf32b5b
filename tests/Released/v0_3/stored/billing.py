"""Invoices. The release billed October 2026; it sealed November but did not bill it."""
from __future__ import annotations

import os
from typing import Any

from harness.checks import check, check_match
from harness.files import read_text
from harness.invoices import check_invoice_digests
from harness.program import Program
from harness.web import parse_json


def check_bills(program: Program, data: str, fixture: Any) -> None:
    """October's invoices are reproduced byte for byte. November's are calculated by the build under test."""
    for month, invoices in fixture["invoices"].items():
        output = f"{data}-{month}"
        result = program.run("bill", "--period", month, "--out", output, "--data", data)
        if not check(f"bill --period {month} succeeds", result.returncode == 0, result):
            continue
        written = sorted(name[:-5] for name in os.listdir(output) if name.startswith("M") and name.endswith(".json"))
        check_match(f"invoices of {month}", written, sorted(invoices))
        for number in sorted(set(invoices) & set(written)):
            invoice = parse_json(read_text(output, number + ".json"))
            check_match(f"invoice {number}", invoice.get("value", invoice), invoices[number]["json"])
            check_invoice_digests(output, number, invoices[number].get("sha256", {}))
        result = program.run("bill", "reconcile", "--period", month, "--data", data)
        check_match(f"bill reconcile --period {month}, exit code", result.returncode, 0)

"""Compares the files that `millrace bill` writes with the expected invoices."""
from __future__ import annotations

import hashlib
import json
import os
from typing import Any, List, Mapping

from harness.checks import check_equal
from harness.files import read_text


def check_invoices(month: str, directory: str, expected: Mapping[str, Any]) -> List[str]:
    """Checks the numbers, totals and lines of a month's invoices. Returns the expected numbers that were written."""
    written = sorted(name[:-5] for name in os.listdir(directory) if name.startswith("M") and name.endswith(".json"))
    check_equal(f"{month}: invoice numbers", written, sorted(expected))
    numbers = [number for number in written if number in expected]
    for number in numbers:
        invoice = json.loads(read_text(directory, number + ".json"))
        invoice = invoice.get("value", invoice)
        for field in ("tenant", "currency", "total"):
            check_equal(f"invoice {number}, {field}", invoice.get(field), expected[number][field])
        lines = [[line["kind"], line.get("unit"), line["units"], line["amountMicros"]] for line in invoice["lines"]]
        check_equal(f"invoice {number}, lines", lines, expected[number]["lines"])
    return numbers


def check_invoice_digests(directory: str, number: str, digests: Mapping[str, str]) -> None:
    """Checks that an invoice that the release issued is reproduced byte for byte. Digests are keyed by extension."""
    for extension, digest in digests.items():
        with open(os.path.join(directory, f"{number}.{extension}"), "rb") as file:
            actual = hashlib.sha256(file.read()).hexdigest()
        check_equal(f"invoice {number}, SHA-256 of the {extension} file", actual, digest)

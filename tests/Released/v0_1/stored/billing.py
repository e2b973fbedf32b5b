"""Invoices. The release billed November 2026; December has usage but was not billed."""
from __future__ import annotations

from harness.checks import check, check_equal
from harness.files import read_text
from harness.invoices import check_invoice_digests, check_invoices
from v0_1.stored.fixture import Fixture


def check_november(fixture: Fixture) -> None:
    check_month(fixture, "2026-11", issued_by_release=True)
    result = fixture.command("bill", "reconcile", "--period", "2026-11")
    check_equal("bill reconcile --period 2026-11, exit code", result.returncode, 0)
    result = fixture.command("bill", "status")
    check_equal("bill status, exit code", result.returncode, 0)
    check("bill status reports the billed month", "2026-11" in result.stdout, result)


def check_december(fixture: Fixture) -> None:
    """Requires a date after the end of December."""
    result = fixture.command("bill", "seal")
    check("bill seal succeeds", result.returncode == 0, result)
    check_month(fixture, "2026-12", issued_by_release=False)


def check_month(fixture: Fixture, month: str, issued_by_release: bool) -> None:
    output, invoices = f"{fixture.data}-{month}", fixture.expected["invoices"][month]
    result = fixture.command("bill", "--period", month, "--out", output)
    if not check(f"bill --period {month} succeeds", result.returncode == 0, result):
        return
    for number in check_invoices(month, output, invoices):
        html = read_text(output, number + ".html")
        check(f"invoice {number}, the HTML file contains the total", invoices[number]["total"] in html)
        if issued_by_release:
            check_invoice_digests(output, number, invoices[number]["sha256"])

"""Usage and invoices, after a known number of requests."""
from __future__ import annotations

from typing import Dict, Tuple

from client.outcomes import JSON
from client.samples import STRIPES
from client.site import Site
from client.tenant import Tenant
from harness.checks import check, check_match, check_soon
from harness.images import PHOTO
from harness.polling import wait_for


def check_usage(site: Site) -> None:
    tenant = Tenant(site, "Counted")
    for _ in range(3):
        tenant.call("POST", "/v1/images:convert?width=5", PHOTO)
    tenant.call("POST", "/v1/images:convert?crop=5000,0,1,1", PHOTO)
    tenant.call("POST", "/v1/jobs?width=6", PHOTO, {"Prefer": "wait=30"})

    def read_totals(granularity: str = "minute") -> Dict[Tuple[str, str], int]:
        report = tenant.call("GET", "/v1/account/usage?granularity=" + granularity).json
        totals: Dict[Tuple[str, str], int] = {}
        for row in report["usage"]:
            for field in ("answers", "billable", "bytesIn", "bytesOut", "pixels"):
                totals[row["lane"], field] = totals.get((row["lane"], field), 0) + row[field]
        return totals

    wait_for(
        lambda: read_totals().get(("interactive", "answers")) == 4 and read_totals().get(("bulk", "answers")) == 1,
        60,
        1,
    )
    for granularity in ("minute", "hour", "day"):
        totals = read_totals(granularity)
        check(
            f"usage by {granularity}",
            (
                totals.get(("interactive", "answers")),
                totals.get(("interactive", "billable")),
                totals.get(("bulk", "billable")),
                totals.get(("interactive", "bytesIn")),
                totals.get(("interactive", "pixels")),
            )
            == (4, 3, 1, 4 * len(PHOTO), 4 * 320 * 200),
            totals,
        )
    response = tenant.call("GET", "/v1/account/usage")
    check(
        "usage response fields",
        {"tenant", "from", "to", "granularity", "freshness", "usage", "next"} <= set(response.json)
        and {"completeUntil", "recorders", "behind"} <= set(response.json["freshness"]),
        response,
    )
    response = tenant.call("GET", "/v1/account/usage?format=csv")
    check(
        "usage as CSV",
        response.headers["content-type"].startswith("text/csv")
        and "millrace-usage-complete-until" in response.headers
        and response.body.splitlines()[0] == b"at,lane,class,answers,billable,bytes_in,bytes_out,pixels",
        response,
    )


def check_reports(site: Site) -> None:
    """Two conversions, one hit and one original, in the usage report and the invoice preview."""
    tenant = Tenant(site, "Billed")
    tenant.put("photo.png", STRIPES)
    for width in (10, 20, 20):
        tenant.image(f"/w:{width}", "photo.png")
    report = {
        "tenant": tenant.id, "from": str, "to": str, "partial": False, "regions": [{"name": str, "status": "included"}],
        "total": {"responses": 3, "results": 2, "cacheHits": 1, "bytesIn": int, "bytesOut": int, "pixels": int},
        "storage": {"status": "included", "bytes": len(STRIPES), "bytesMax": 1000000, "days": list},
    }
    check_soon("usage-report", lambda: tenant.call("GET", "/v1/account/usage-report").json, report)
    found = tenant.admin("GET", "/usage-report").json
    check_match("a row of the report", found["usage"][0], {"day": str, "region": str, "class": str, "responses": int})
    check_match("a day of storage", found["storage"]["days"][-1], {"day": str, "peakBytes": len(STRIPES)})
    check_match("usage list", site.command("usage", "list", "Billed"), (0, report))
    preview = {"invoices": [{"currency": "EUR", "total": "0.11", "lines": list}], "notes": list}
    check_match("the invoice preview", tenant.call("GET", "/v1/account/invoices/preview").json, preview)
    check_match("invoices preview", site.command("invoices", "preview", "Billed"), (0, preview))
    check_match("no invoices yet", tenant.call("GET", "/v1/account/invoices").json, {"items": []})
    check_match("invoices list", site.command("invoices", "list", "Billed"), (0, []))
    check_match("invoices show of an unknown invoice", site.command("invoices", "show", "Billed", "M00000009")[0], 1)
    check_match("invoices status", site.command("invoices", "status")[0], 0)
    check_match("the billing status", site.server.admin("GET", "/billing").outcome, JSON)

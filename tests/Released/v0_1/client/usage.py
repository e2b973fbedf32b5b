"""The usage API, after a known number of conversions and one job."""
from __future__ import annotations

from typing import Dict, Tuple

from harness.checks import check
from harness.images import PHOTO
from harness.polling import wait_for
from v0_1.client.api import Api


def check_usage(api: Api, admin: Api) -> None:
    tenant = admin("POST", "/admin/v1/tenants", {"name": "Counted", "plan": "standard"}).json["id"]
    key = admin("POST", f"/admin/v1/tenants/{tenant}/keys", {"name": "k", "scopes": ["convert", "jobs", "usage"]}).json[
        "key"
    ]
    for _ in range(3):
        api("POST", "/v1/images:convert?width=5", PHOTO, key=key)
    api("POST", "/v1/images:convert?crop=5000,0,1,1", PHOTO, key=key)
    api("POST", "/v1/jobs?width=6", PHOTO, {"Prefer": "wait=30"}, key=key)

    def read_totals(granularity: str = "minute") -> Dict[Tuple[str, str], int]:
        report = api("GET", "/v1/account/usage?granularity=" + granularity, key=key).json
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
    response = api("GET", "/v1/account/usage", key=key)
    check(
        "usage response fields",
        {"tenant", "from", "to", "granularity", "freshness", "usage", "next"} <= set(response.json)
        and {"completeUntil", "recorders", "behind"} <= set(response.json["freshness"]),
        response,
    )
    response = api("GET", "/v1/account/usage?format=csv", key=key)
    check(
        "usage as CSV",
        response.headers["content-type"].startswith("text/csv")
        and "millrace-usage-complete-until" in response.headers
        and response.body.splitlines()[0] == b"at,lane,class,answers,billable,bytes_in,bytes_out,pixels",
        response,
    )

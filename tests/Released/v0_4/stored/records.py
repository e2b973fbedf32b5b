"""Image URLs, budgets, strikes and unfinished jobs."""
from __future__ import annotations

import time
import urllib.parse
from typing import Any, Tuple

from harness.api import AdminServer
from harness.checks import check_match, check_soon
from harness.images import striped_png
from harness.polling import retry, wait_for
from harness.web import request
from v0_3.stored.records import compare


def check_urls(server: AdminServer, fixture: Any) -> None:
    """URLs that were in use at the time of the release, and those that the stored mounts rejected."""
    for label, expected in fixture["urls"].items():
        compare(label, server.get(expected["path"]), expected)


def check_budgets(server: AdminServer, fixture: Any) -> None:
    """A hard budget that was used up still rejects work, and its alerts are not sent again."""
    key = fixture["keys"]["birch"]

    def convert() -> Tuple[int, str]:
        return server.call("POST", "/v1/images:convert?width=10", striped_png(40, 30), key=key).outcome

    check_match("a conversion above a hard budget", convert(), (403, "budget-exceeded"))
    job = server.call("POST", "/v1/jobs?width=10", striped_png(40, 30), key=key)
    check_match("a job above a hard budget", job.outcome, (403, "budget-exceeded"))
    time.sleep(7)  # Budgets are compared every second here, and alerts are scheduled every five seconds.
    check_match(
        "the deliveries of the alerts", server.get("/v1/webhooks/deliveries", key=key).json, fixture["deliveries"],
    )
    raised = server.call("PUT", "/v1/account/budget", {"conversions": 1000, "hard": True}, key=key)
    check_match("raise the budget", raised.status, 200)
    check_match("a conversion after the budget was raised", wait_for(lambda: convert() == (200, "image/png")), True)


def check_strikes(server: AdminServer, fixture: Any) -> None:
    """Held and quarantined images are listed, and can be released. An image that was released is not listed."""
    base, token = server.operator_url, server.operator_secret

    def entries() -> Any:
        return request(base, "GET", "/internal/v1/poison", key=token).json

    check_match("images with strikes", entries(), fixture["strikes"]["entries"])
    for entry in fixture["strikes"]["entries"]:
        path = "/internal/v1/poison/" + urllib.parse.quote(entry["fingerprint"], safe="")
        check_match(
            "release an image", request(base, "DELETE", path, None, {"Millrace-Operator": "ops"}, token).status, 204,
        )
    check_soon("no image has strikes after the releases", entries, [])


def check_unfinished_jobs(server: AdminServer, fixture: Any) -> None:
    """Jobs that the release accepted but did not run are completed with their parameters."""
    unfinished, key = fixture["unfinished"], fixture["keys"]["cedar"]
    for job in unfinished["ids"]:
        status = retry(
            lambda: server.get(f"/v1/jobs/{job}/status", key=key), lambda r: r.json.get("state") == "succeeded", 300,
        )
        check_match(f"job {job} succeeds", status.json, {"state": "succeeded"})
        for name, size in unfinished["sizes"].items():
            check_match(f"job {job}, result {name}", server.get(f"/v1/jobs/{job}/result/{name}", key=key).size, size)

"""Webhooks: endpoints, signatures, deliveries and secret rotation."""
from __future__ import annotations

import base64
import hashlib
import hmac
import json
from typing import List

from client.site import Site
from client.stub import Call
from client.tenant import Tenant
from harness.checks import check, check_soon
from harness.images import PHOTO
from harness.polling import retry, wait_for
from harness.web import Response


def check_webhooks(site: Site) -> None:
    tenant = Tenant(site, "Webhooks")
    created = tenant.call("PUT", "/v1/account/endpoints/main", {"url": f"http://127.0.0.1:{site.stub.port}/hook"})
    check(
        "creating an endpoint returns its secret",
        created.status == 200 and created.json.get("secret", "").startswith("whsec_"),
        created,
    )
    tenant.call(
        "PUT",
        "/v1/account/endpoints/failures",
        {"url": f"http://127.0.0.1:{site.stub.port}/bad", "types": ["job.failed"]},
    )
    names = [item["name"] for item in tenant.call("GET", "/v1/account/endpoints").json["items"]]
    check("endpoints are listed", sorted(names) == ["failures", "main"], names)

    def submit(transform: str, endpoint: str) -> Response:
        return retry(
            lambda: tenant.call("POST", f"/v1/jobs?{transform}&webhook={endpoint}", PHOTO, {"Prefer": "wait=30"}),
            lambda item: item.status == 200,
        )

    def is_signed(call: Call, secret: str) -> bool:
        _, headers, body = call
        payload = f"{headers['webhook-id']}.{headers['webhook-timestamp']}.".encode() + body
        signature = base64.b64encode(hmac.new(base64.b64decode(secret[6:]), payload, hashlib.sha256).digest()).decode()
        signatures: List[str] = headers["webhook-signature"].split(" ")
        return "v1," + signature in signatures

    job = submit("width=12", "main").json
    calls = wait_for(lambda: site.stub.calls_to("/hook"))
    if check("a finished job triggers a webhook", calls):
        call = calls[0]
        event = json.loads(call[2])
        check("the signature follows Standard Webhooks", is_signed(call, created.json["secret"]), call)
        check(
            "a message's fields",
            event["type"] == "job.succeeded"
            and event["data"]["id"] == job["id"]
            and {"acceptedAt", "finishedAt", "expiresAt", "attempts", "transforms"} <= set(event["data"])
            and event["data"]["transforms"][0]["result"]["sha256"] == job["results"][0]["sha256"],
            event,
        )
        check("webhook-id", call[1]["webhook-id"] == f"msg_{job['id'].replace('-', '')}_succeeded", call[1])
    submit("crop=5000,0,1,1", "failures")
    check("a failed job is sent to the job.failed endpoint", wait_for(lambda: site.stub.calls_to("/bad")))
    delivery = retry(
        lambda: tenant.call("GET", "/v1/webhooks/deliveries/" + job["id"]),
        lambda item: bool(item.json.get("state") == "delivered"),
    )
    check(
        "a delivery is read",
        {"id", "messageId", "type", "endpoint", "state", "tries"} <= set(delivery.json),
        delivery,
    )
    check(
        "deliveries are listed",
        job["id"] in [item["id"] for item in tenant.call("GET", "/v1/webhooks/deliveries?limit=50").json["deliveries"]],
    )

    site.stub.status = 500
    retried = submit("width=13", "main").json
    wait_for(lambda: len(site.stub.calls_to("/hook")) >= 2)
    site.stub.status = 204
    response = retry(
        lambda: tenant.call("POST", f"/v1/webhooks/deliveries/{retried['id']}:replay"), lambda item: item.status == 202
    )
    check("a replay is accepted", response.status == 202, response)
    replayed = "/v1/webhooks/deliveries/" + retried["id"]
    check_soon("the replayed message", lambda: tenant.call("GET", replayed).json, {"state": "delivered"})
    check(
        "every attempt has the same webhook-id",
        len({call[1]["webhook-id"] for call in site.stub.calls_to("/hook")}) == 2,
    )

    rotated = tenant.call("POST", "/v1/account/endpoints/main:rotate").json
    check("a secret is rotated", rotated.get("secrets") == 2 and rotated["secret"] != created.json["secret"], rotated)

    def is_signed_with_both() -> bool:
        before = len(site.stub.calls_to("/hook"))
        submit("width=14", "main")
        new_calls = wait_for(lambda: site.stub.calls_to("/hook")[before:])
        return (
            bool(new_calls)
            and is_signed(new_calls[0], created.json["secret"])
            and is_signed(new_calls[0], rotated["secret"])
        )

    check("both secrets sign within seconds", wait_for(is_signed_with_both), site.stub.calls_to("/hook")[-1:])
    check("an endpoint is deleted", tenant.call("DELETE", "/v1/account/endpoints/failures").status == 204)

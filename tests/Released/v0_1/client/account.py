"""The account API: keys, signing pairs and presets."""
from __future__ import annotations

from harness.checks import check
from harness.images import PHOTO
from harness.polling import wait_for
from v0_1.client.api import Api


def check_account(api: Api) -> None:
    account = api("GET", "/v1/account")
    check(
        "account fields",
        account.status == 200 and {"id", "name", "state", "plan", "limits", "createdAt"} <= set(account.json),
        account,
    )
    created = api(
        "POST", "/v1/account/keys", {"name": "shop", "scopes": ["convert"], "expiresAt": "2999-01-01T00:00:00Z"}
    )
    check(
        "a key is created",
        created.status == 201 and {"key", "id", "name", "scopes", "createdAt", "expiresAt"} <= set(created.json),
        created,
    )
    key = created.json["key"]

    def convert_status(key: str) -> int:
        return api("POST", "/v1/images:convert?width=5", PHOTO, key=key).status

    check("the new key can convert immediately", convert_status(key) == 200)
    check("the new key is limited to its scopes", api("GET", "/v1/jobs", key=key).error_code == "scope-missing")
    rotated = api("POST", f"/v1/account/keys/{created.json['id']}:rotate?overlapSeconds=600")
    check(
        "after rotation, the old and the new key are both valid",
        rotated.status == 201 and convert_status(key) == 200 and convert_status(rotated.json["key"]) == 200,
        rotated,
    )
    check(
        "a key is revoked",
        api("DELETE", "/v1/account/keys/" + created.json["id"]).status == 204
        and wait_for(lambda: convert_status(key) == 401, 10),
    )
    check(
        "keys are listed",
        {created.json["id"], rotated.json["id"]}
        <= {item["id"] for item in api("GET", "/v1/account/keys").json["items"]},
    )
    pair = api("POST", "/v1/account/signing-pairs")
    check("a signing pair is created", pair.status == 201 and {"id", "key", "salt"} <= set(pair.json), pair)
    check(
        "a signing pair is imported",
        api("PUT", "/v1/account/signing-pairs/own", {"key": "ab" * 16, "salt": "cd" * 16}).status == 200,
    )
    check(
        "signing pairs are listed",
        {pair.json["id"], "own"} <= {item["id"] for item in api("GET", "/v1/account/signing-pairs").json["items"]},
    )
    check("a signing pair is deleted", api("DELETE", "/v1/account/signing-pairs/own").status == 204)
    if_match = {"If-Match": api("GET", "/v1/account/presets").headers["etag"]}
    presets = {"presets": {"thumb": "width=100&format=webp"}}
    check(
        "presets",
        api("PUT", "/v1/account/presets", presets, if_match).status == 200
        and api("GET", "/v1/account/presets").json == presets,
    )
    check(
        "a change with a stale ETag is rejected",
        api("PUT", "/v1/account/presets", presets, if_match).error_code == "changed-meanwhile",
    )
    check(
        "a change without If-Match is rejected",
        api("PUT", "/v1/account/presets", presets).error_code == "match-required",
    )

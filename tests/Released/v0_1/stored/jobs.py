"""Jobs and their results, an upload, webhook deliveries and poison entries."""
from __future__ import annotations

import hashlib
from typing import Any, Mapping, Set

from harness.checks import check, check_equal
from harness.clock import parse_time
from harness.polling import retry
from harness.server import Server
from harness.web import Response
from v0_1.stored.fixture import Fixture


def check_jobs(fixture: Fixture, jobs: Mapping[str, Any]) -> None:
    """Checks that each job can be read by its ID and appears in its tenant's job list."""
    for label, job in jobs.items():
        check_job(fixture, label, job)
    for name in fixture.expected["tenants"]:
        ids = {job["id"] for job in jobs.values() if job["tenant"] == name}
        check_equal(f"jobs of {name} that are not listed", sorted(ids - list_job_ids(fixture, name)), [])


def check_expiry(fixture: Fixture, date: str) -> None:
    """Checks that the jobs that expire before the date have expired, and that the others are intact."""
    retained = {}
    for label, job in fixture.expected["jobs"].items():
        if parse_time(job["expiresAt"]) > parse_time(date):
            retained[label] = job
            continue
        # The record is deleted some days after it expires. Until then, a job without results keeps its state.
        allowed = ("expired" if job["results"] else job["state"], 404)
        state = job_state(get_job(fixture, job))
        check(f"job {label} has expired", state in allowed, f"expected one of {allowed}, got {state}")
    check_jobs(fixture, retained)


def check_interrupted_job(fixture: Fixture) -> None:
    """The release was stopped while this job was running. The job must finish after the next startup."""
    job, final = fixture.expected["interruptedJob"], ("succeeded", "expired", "failed", 404)
    state = retry(lambda: job_state(get_job(fixture, job)), lambda state: state in final, 120)
    check("the interrupted job finishes", state in final, state)


def get_job(fixture: Fixture, job: Any) -> Response:
    path = f"/v1/jobs/{job['id']}"
    return fixture.request("GET", path, fixture.key(job["tenant"]), headers={"Accept": "application/json"})


def job_state(response: Response) -> object:
    """Returns the state of the job, or the HTTP status if the request failed."""
    return response.json.get("state") if response.status == 200 else response.status


def list_job_ids(fixture: Fixture, tenant_name: str) -> Set[str]:
    ids: Set[str] = set()
    cursor = ""
    while True:
        page = fixture.request("GET", "/v1/jobs?limit=5" + cursor, fixture.key(tenant_name)).json
        ids |= {job["id"] for job in page.get("jobs", [])}
        if not page.get("next"):
            return ids
        cursor = "&cursor=" + page["next"]


def check_job(fixture: Fixture, label: str, expected: Any) -> None:
    response = get_job(fixture, expected)
    if not check_equal(f"job {label}, status", response.status, 200):
        return
    job = response.json
    check_equal(f"job {label}, state", job["state"], expected["state"])
    if "source" in expected:
        for field in ("source", "acceptedAt", "webhook"):
            check_equal(f"job {label}, {field}", job.get(field), expected[field])
    results = {result["name"]: result for result in job["results"]}
    for name, expected_result in expected["results"].items():
        path = f"/v1/jobs/{expected['id']}/result" + ("" if list(expected["results"]) == ["result"] else "/" + name)
        download = fixture.request("GET", path, fixture.key(expected["tenant"]))
        check_result(f"job {label}, {name}", results.get(name, {}), download, expected_result)


def check_result(label: str, result: Any, download: Response, expected: Any) -> None:
    check_equal(f"{label}, transform", result.get("transform"), expected["transform"])
    if "problem" in expected:
        check_equal(f"{label}, problem", (result.get("problem") or {}).get("type"), expected["problem"])
        check_equal(f"{label}, download error", (download.status, download.problem_type), (422, expected["problem"]))
        return
    for field in ("sha256", "bytes", "type", "width", "height"):
        check_equal(f"{label}, {field}", result.get(field), expected[field])
    digest = hashlib.sha256(download.body).hexdigest()
    check_equal(f"{label}, downloaded bytes", (download.status, digest), (200, expected["sha256"]))
    check_equal(f"{label}, ETag", download.headers.get("etag"), expected["etag"])


def submit_upload_job(fixture: Fixture) -> Response:
    body = {"source": fixture.expected["upload"]["source"], "transform": "width=20&format=png"}
    return fixture.request("POST", "/v1/jobs", fixture.key("acme"), body, {"Prefer": "wait=30"})


def check_upload(fixture: Fixture) -> None:
    response = submit_upload_job(fixture)
    check_equal("a job for the stored upload", (response.status, response.json.get("state")), (200, "succeeded"))
    source = response.json.get("source") or {}
    check_equal("SHA-256 of the stored upload", source.get("sha256"), fixture.expected["upload"]["sha256"])


def check_expired_upload(fixture: Fixture) -> None:
    """An expired upload remains usable until the next cleanup pass, so both outcomes are valid."""
    response = submit_upload_job(fixture)
    allowed = ((200, None), (404, "urn:millrace:problem:source-not-found"))
    check("a job for the expired upload", (response.status, response.problem_type) in allowed, response)


def check_deliveries(fixture: Fixture) -> None:
    for job_id, state in fixture.expected["deliveries"].items():
        response = fixture.request("GET", "/v1/webhooks/deliveries/" + job_id, fixture.key("acme"))
        check_equal(f"delivery {job_id}", response.json.get("state"), state)


def check_poison(fixture: Fixture, server: Server) -> None:
    response = fixture.request("GET", "/internal/v1/poison", server.operator_secret, base=server.operator_url)
    for entry in fixture.expected["poison"]:
        check(f"poison entry {entry['fingerprint']}", entry["fingerprint"] in response.body.decode(), response)

"""Durable jobs: states, results, listing and errors."""
from __future__ import annotations

import hashlib
from typing import Any, Dict, List, Tuple

from client.outcomes import JPEG, PNG
from client.samples import LOGO, STRIPES, multipart
from client.site import Site
from client.tenant import Tenant
from harness.api import original_url
from harness.checks import check, check_match, check_soon
from harness.images import PHOTO, image_size, png
from harness.polling import retry


def check_jobs(site: Site) -> None:
    tenant = Tenant(site, "Jobs")
    accept_json = {"Accept": "application/json"}
    response = tenant.call("POST", "/v1/jobs?width=80&format=png&keepSeconds=7200", PHOTO)
    check(
        "a job is accepted",
        response.status == 202
        and response.headers.get("location") == "/v1/jobs/" + response.json.get("id", "?")
        and int(response.headers.get("retry-after", 0)) >= 1,
        response,
    )
    job_path = response.json["href"]
    response = tenant.call("GET", job_path, headers={**accept_json, "Prefer": "wait=30"})
    job = response.json
    check(
        "GET with Prefer: wait blocks until the job finishes",
        job.get("state") == "succeeded" and response.headers.get("preference-applied") == "wait=30",
        response,
    )
    check(
        "a job's fields",
        {"id", "state", "href", "acceptedAt", "expiresAt", "finishedAt", "attempts", "source", "results"} <= set(job),
        job,
    )
    check("a source's fields", {"type", "bytes", "width", "height", "frames", "sha256"} <= set(job["source"]), job)
    result = job["results"][0]
    check(
        "a result's fields",
        {"name", "transform", "href", "type", "bytes", "width", "height", "frames", "sha256", "etag"} <= set(result),
        result,
    )
    check("the source's sha256", job["source"]["sha256"] == hashlib.sha256(PHOTO).hexdigest())
    response = tenant.call("GET", job_path)
    check(
        "GET without Accept redirects to the result",
        response.status == 303 and response.headers.get("location") == job_path + "/result",
        response,
    )
    download = tenant.call("GET", job_path + "/result")
    check(
        "the result equals that of a synchronous conversion",
        download.body == tenant.call("POST", "/v1/images:convert?width=80&format=png", PHOTO).body
        and hashlib.sha256(download.body).hexdigest() == result["sha256"]
        and download.headers["etag"] == result["etag"],
        download.headers,
    )
    check("the result by its name", tenant.call("GET", job_path + "/result/result").body == download.body)
    check(
        "HEAD of the result",
        int(tenant.call("HEAD", job_path + "/result").headers.get("content-length", 0)) == len(download.body),
    )
    partial = tenant.call("GET", job_path + "/result", headers={"Range": "bytes=10-19"})
    check(
        "Range",
        partial.status == 206
        and partial.body == download.body[10:20]
        and partial.headers.get("content-range") == f"bytes 10-19/{len(download.body)}",
        partial,
    )
    check(
        "If-Range with a different ETag",
        tenant.call("GET", job_path + "/result", headers={"Range": "bytes=0-1", "If-Range": '"x"'}).status == 200,
    )
    beyond = tenant.call("GET", job_path + "/result", headers={"Range": "bytes=9999999-"})
    check("Range beyond the end", beyond.status == 416, beyond)
    check(
        "If-None-Match of a result",
        tenant.call("GET", job_path + "/result", headers={"If-None-Match": download.headers["etag"]}).status == 304,
    )
    canceled = tenant.call("DELETE", job_path)
    check("a finished job cannot be canceled", canceled.error_code == "job-begun", canceled)

    response = tenant.call("POST", "/v1/images:convert?width=33", PHOTO, {"Prefer": "respond-async"})
    check(
        "Prefer: respond-async",
        response.status == 202 and "/v1/jobs/" in response.headers.get("location", ""),
        response,
    )
    body, headers = multipart(file=PHOTO, watermark=png(20, 20, 5))
    response = tenant.call("POST", "/v1/jobs?watermark=upload&format=png", body, {**headers, "Prefer": "wait=30"})
    check("a job with a watermark", response.status == 200 and response.json["state"] == "succeeded", response)

    upload = tenant.call("POST", "/v1/uploads", PHOTO)
    check(
        "an upload",
        upload.status == 201
        and {"id", "source", "bytes", "sha256", "expiresAt"} <= set(upload.json)
        and upload.json["source"] == "upload:" + upload.json["id"],
        upload,
    )
    body, headers = multipart(file=PHOTO)
    check(
        "an upload by multipart",
        tenant.call("POST", "/v1/uploads", body, headers).json.get("sha256") == upload.json["sha256"],
    )
    source = upload.json["source"]
    transforms = {
        f"n{i}": f"width={10 + i}&format=png" if i % 2 else {"width": 10 + i, "format": "png", "grayscale": True}
        for i in range(16)
    }
    response = tenant.call(
        "POST", "/v1/jobs", {"source": source, "transforms": transforms, "keepSeconds": 3600}, {"Prefer": "wait=60"}
    )
    check(
        "16 transforms, as text and as objects",
        response.status == 200 and [item["width"] for item in response.json["results"]] == list(range(10, 26)),
        response,
    )
    check(
        "each of the 16 results can be downloaded",
        all(
            (image_size(tenant.call("GET", item["href"]).body) or (0,))[0] == item["width"]
            for item in response.json["results"]
        ),
    )
    response = tenant.call(
        "POST",
        "/v1/jobs",
        {"source": source, "transforms": {"good": "width=9", "bad": "crop=5000,0,1,1"}},
        {"Prefer": "wait=30"},
    )
    check(
        "a partial job",
        response.json.get("state") == "partial"
        and response.json["results"][1]["problem"]["type"] == "urn:millrace:problem:transform-impossible",
        response,
    )
    check(
        "a failed transform returns its error",
        tenant.call("GET", response.json["href"] + "/result/bad").error_code == "transform-impossible",
    )
    response = tenant.call(
        "POST", "/v1/jobs", {"source": source, "transform": "crop=5000,0,1,1"}, {"Prefer": "wait=30"},
    )
    check("a failed job", response.json.get("state") == "failed", response)

    idempotency = {"Idempotency-Key": '"order-1"'}
    first, second = (tenant.call("POST", "/v1/jobs?width=21", PHOTO, idempotency) for _ in range(2))
    check("the same Idempotency-Key gives the same job", first.json.get("id") == second.json.get("id"), second)
    check(
        "the same key with a different payload is rejected",
        tenant.call("POST", "/v1/jobs?width=22", PHOTO, idempotency).error_code == "idempotency-mismatch",
    )
    check(
        "a malformed key is rejected",
        tenant.call("POST", "/v1/jobs?width=22", PHOTO, {"Idempotency-Key": '"a'}).error_code == "bad-idempotency-key",
    )

    ids: List[str] = []
    cursor = None
    while True:
        page = tenant.call("GET", "/v1/jobs?limit=3" + (f"&cursor={cursor}" if cursor else "")).json
        ids += [item["id"] for item in page["jobs"]]
        cursor = page["next"]
        if not cursor:
            break
    check(
        "the job list is paginated, newest first",
        len(ids) == len(set(ids)) >= 7 and ids == sorted(ids, reverse=True),
        ids,
    )

    remote_url = site.stub.put("/photo.png", PHOTO)
    invalid_jobs: Tuple[Tuple[str, str, Dict[str, Any]], ...] = (
        ("no source", "bad-job", {"transform": "width=1"}),
        ("an unknown field", "bad-job", {"source": source, "transform": "", "x": 1}),
        ("a bad transform", "bad-parameter", {"source": source, "transform": "width=0"}),
        ("keepSeconds out of range", "bad-job", {"source": source, "transform": "width=1", "keepSeconds": 1}),
        ("an unknown endpoint", "bad-job", {"source": source, "transform": "width=1", "webhook": "none"}),
        (
            "an unknown upload",
            "source-not-found",
            {"source": "upload:01a28b96-94b3-7c0b-af5a-02ed3344aac9", "transform": "width=1"},
        ),
        ("a host that is not allowed", "source-refused", {"source": remote_url, "transform": "width=1"}),
    )
    for label, code, payload in invalid_jobs:
        response = tenant.call("POST", "/v1/jobs", payload)
        check(f"a job with {label} is rejected with {code}", response.error_code == code, response)
    unknown = tenant.call("GET", "/v1/jobs/01a28b96-94b3-7c0b-af5a-02ed3344aac9")
    check("an unknown job", unknown.error_code == "job-not-found", unknown)

    put = tenant.call(
        "PUT",
        "/v1/account/sources",
        {"sources": [{"scheme": "http", "host": "localhost", "port": site.stub.port}]},
        {"If-Match": tenant.call("GET", "/v1/account/sources").headers["etag"]},
    )
    check("a source host is added to the allowed sources", put.status == 200, put)
    remote_job = {"source": remote_url, "transform": "width=15"}
    response = retry(
        lambda: tenant.call("POST", "/v1/jobs", remote_job, {"Prefer": "wait=30"}),
        lambda item: item.error_code != "source-refused",
    )
    check("a job with a URL source", response.json.get("state") == "succeeded", response)
    remote_job["source"] = remote_job["source"].replace("photo", "none")
    check("a source URL that returns 404", tenant.call("POST", "/v1/jobs", remote_job).error_code == "source-not-found")


def check_jobs_of_originals(site: Site) -> None:
    """Originals and presets in jobs, and the status route."""
    tenant = Tenant(site, "Stored jobs")
    tenant.put("50% off.png", STRIPES)
    tenant.put("logo.png", LOGO)
    presets = tenant.call("PUT", "/v1/account/presets", {"presets": {"small": "width=40"}}, {"If-Match": "*"})
    check_match("If-Match: *", presets.status, 200)
    check_soon(
        "a preset in an upload", lambda: tenant.call("POST", "/v1/images:convert?preset=small", STRIPES).size, (40, 25),
    )
    body = {
        "source": "original:///50% off.png", "watermarkSource": "original:///logo.png",
        "transforms": {
            "card": {"width": 80, "format": "jpeg", "watermark": "upload"}, "marked": "preset=small&watermark=upload",
        },
    }
    job = tenant.call("POST", "/v1/jobs", body, {"Idempotency-Key": "order-1"}).json
    again = tenant.call("POST", "/v1/jobs", body, {"Idempotency-Key": '"order-1"'}).json
    check_match("an unquoted Idempotency-Key", again, {"id": job["id"], "statusHref": f"/v1/jobs/{job['id']}/status"})
    tenant.call("DELETE", original_url("50% off.png"))
    check_soon(
        "a job outlives its original", lambda: tenant.call("GET", job["statusHref"]).json, {"state": "succeeded"},
    )
    for name, expected in {"card": (JPEG, (80, 50)), "marked": (PNG, (40, 25))}.items():
        result = tenant.call("GET", f"/v1/jobs/{job['id']}/result/{name}")
        check_match(f"result {name}", (result.outcome, result.size), expected)
    single = tenant.call("POST", "/v1/jobs?width=10", STRIPES).json
    finished = {"id": single["id"], "state": "succeeded", "results": [{"name": "result", "href": str, "width": 10}]}
    check_soon("the status of a job with one result", lambda: tenant.call("GET", single["statusHref"]).json, finished)
    check_match("the job's own URL redirects", tenant.call("GET", "/v1/jobs/" + single["id"]).status, 303)
    check_match("another tenant's status", Tenant(site, "No jobs").call("GET", single["statusHref"]).status, 404)

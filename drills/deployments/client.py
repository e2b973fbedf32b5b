"""Uses a deployment as a tenant would."""

import base64
import hmac
import http.client
import json
import socket
import ssl
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from typing import Any
from urllib.parse import urlsplit

from .model import ROOT, CheckError, eventually, require

PHOTO = ROOT / "tests/corpus/p10-wine.jpg"


@dataclass(frozen=True)
class Response:
    headers: http.client.HTTPMessage
    body: bytes

    def json(self) -> Any:
        return json.loads(self.body)

    def require_webp(self, width: int) -> None:
        require(self.body[8:12] == b"WEBP", f"The response is not a WebP image: {self.body[:200]!r}")
        actual = int.from_bytes(self.body[26:28], "little")
        if self.body[12:16] == b"VP8X":
            actual = int.from_bytes(self.body[24:27], "little") + 1
        require(actual == width, f"The image is {actual} pixels wide instead of {width}")


@dataclass(frozen=True)
class Api:
    address: str
    token: str = ""
    tls: ssl.SSLContext | None = None
    """If set, requests use TLS with the server name localhost."""

    def send(self, method: str, path: str, body: bytes | None = None, headers: Mapping[str, str] = {}) -> Response:
        """Sends a request that must succeed, and follows a redirect to a job's result."""
        host, port = self.address.rsplit(":", 1)
        host = host.strip("[]")
        connection = http.client.HTTPConnection("localhost" if self.tls else host, int(port))
        try:
            connection.sock = socket.create_connection((host, int(port)), timeout=5)
            connection.sock.settimeout(90)
            if self.tls:
                connection.sock = self.tls.wrap_socket(connection.sock, server_hostname="localhost")
            authorization = {"Authorization": f"Bearer {self.token}"} if self.token else {}
            connection.request(method, path, body, {**authorization, **headers})
            response = connection.getresponse()
            content = response.read()
        except OSError as error:
            raise CheckError(f"{method} {self.address}{path} failed: {error}") from error
        finally:
            connection.close()
        if response.status == 303:
            return self.send("GET", urlsplit(response.headers["Location"]).path)
        require(response.status < 300, f"{method} {path} returned {response.status}: {content[:500]!r}")
        return Response(response.headers, content)


@dataclass(frozen=True)
class Tenant:
    images: Api
    account: Api
    """The API that serves /v1/account. In a region, this is management."""

    def convert_upload(self) -> None:
        # A new key takes a moment to reach the edges.
        eventually(lambda: self.images.send("GET", "/v1/jobs"))
        self.images.send("POST", "/v1/images:convert?width=300&format=webp", PHOTO.read_bytes()).require_webp(300)

    def run_job(self) -> None:
        job = self.images.send("POST", "/v1/jobs?width=200&format=webp", PHOTO.read_bytes()).json()
        self.images.send("GET", f"/v1/jobs/{job['id']}", headers={"Prefer": "wait=60"}).require_webp(200)

    def sign_url(self, operator: Api) -> str:
        """Gives the tenant access to the test image, and returns a signed URL for that image."""
        tenant = self.account.send("GET", "/v1/account").json()["id"]
        originals = f"/admin/v1/tenants/{tenant}/originals"
        headers = {"If-Match": operator.send("GET", originals).headers["ETag"], "Content-Type": "application/json"}
        operator.send("PUT", originals, json.dumps({"originals": ["local:///corpus/"]}).encode(), headers)
        return f"/t/{tenant}" + sign_path(self.account.send("POST", "/v1/account/signing-pairs").json())

    def require_secure_upload_url(self) -> None:
        headers = {"Content-Type": "application/json", **({} if self.images.tls else {"X-Forwarded-Proto": "https"})}
        url = self.images.send("POST", "/v1/originals:sign-upload", b'{"path": "a.jpg"}', headers).json()["url"]
        require(url.startswith("https://"), f"The upload URL {url} ignores the proxy")

    def read_reports(self) -> None:
        """Requires management to see the usage."""
        report = self.account.send("GET", "/v1/account/usage-report").body
        require(b"not-configured" not in report, f"Management lacks a store or the ledger: {report!r}")
        self.account.send("GET", "/v1/account/invoices")
        self.account.send("GET", "/v1/account/invoices/preview")

    def read_usage(self, expected: Mapping[str, int]) -> None:
        """Waits until the usage API reports exactly the expected number of billable results per lane."""
        today = datetime.now(timezone.utc).date()
        path = f"/v1/account/usage?from={today - timedelta(1)}&to={today + timedelta(1)}&granularity=day"

        def check() -> None:
            rows = self.images.send("GET", path).json()["usage"]
            actual = {lane: sum(row["billable"] for row in rows if row["lane"] == lane) for lane in expected}
            require(actual == expected, f"The usage is {rows}; expected these billable results: {expected}")

        self.images.send("GET", path)
        eventually(check)


def require_failure(request: Callable[[], object], status: int | None = None) -> None:
    """Requires a request to fail, with the given status if there is one."""
    try:
        request()
    except CheckError as error:
        require(status is None or f" returned {status}:" in str(error), f"Expected status {status}, but {error}")
        return
    raise CheckError("A request that must fail has succeeded")


def sign_path(pair: Mapping[str, str]) -> str:
    """Returns the signed path of the test image."""
    path = f"/w:100/f:webp/plain/local:///corpus/{PHOTO.name}"
    digest = hmac.digest(bytes.fromhex(pair["key"]), bytes.fromhex(pair["salt"]) + path.encode(), "sha256")
    return f"/{base64.urlsafe_b64encode(digest).decode().rstrip('=')}{path}"


def require_cache_hit(first: Api, second: Api, url: str) -> None:
    """Requests a new URL from one server, and requires the other to serve it from the cache."""
    eventually(lambda: first.send("GET", url).require_webp(100))
    response = second.send("GET", url)
    response.require_webp(100)
    status = response.headers["Cache-Status"]
    require(status.startswith("Millrace; hit"), f"The second request had the Cache-Status '{status}'")

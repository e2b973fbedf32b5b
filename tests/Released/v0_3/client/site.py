"""The server and the tenants that the client uses."""
from __future__ import annotations

import datetime
import email.utils
import json
import os
import urllib.parse
from typing import Any, List, Tuple, Union

from harness.checks import check_match
from harness.clock import Clock
from harness.files import write_file
from harness.polling import wait_for
from harness.program import Program
from harness.signing import sign
from harness.web import Headers, Response, parse_json
from v0_3.api import AdminServer, original_url
from v0_3.client.samples import PHOTO, SVG

# Chosen so that no hour, day or billing month ends during the run.
RELEASE_DAY = "2026-12-26T12:10:00Z"

PAIR = {"key": "a1" * 32, "salt": "b2" * 32}
ALL_SCOPES = ["convert", "jobs", "usage", "account"]
PLAN = """{
  // Plan files accept comments, trailing commas and numbers with a fraction or an exponent.
  "currency": "EUR",
  "limits": {
    "requestsPerSecond": 2000.0, "burst": 4000, "inFlight": 50, "jobsOpen": 1000, "retentionSeconds": 86400,
    "bytesMax": 33554432, "pixelsMax": 1e8, "storedBytesMax": 1000000, "lanes": ["interactive", "heavy", "bulk"],
  },
  "charges": [
    { "unit": "standard-results", "perUnits": 1, "tiers": [{ "priceMicros": 50000 }] },
    { "unit": "cache-hits", "perUnits": 1, "tiers": [{ "priceMicros": 10000 }] },
    { "unit": "stored-bytes", "perUnits": 1000000000, "tiers": [{ "priceMicros": 100000 }] },
  ],
}"""
COMMON = {
    "Edge__Serving__DrainDelay": "00:00:00",
    "Metering__BatchInterval": "00:00:00.100",
    "Pictures__Cache__ReadTimeout": "00:00:10",
    "Pictures__Cache__FreeBytesMin": "0",
}
SETTINGS = {
    "Billing": {"Seller": "Example Ltd", "ReportTimeout": "00:01:00"},
    "Edge": {"Originals": {"RefreshInterval": "00:00:01", "ReplacedKeep": "01:00:00", "SweepInterval": "00:10:00"}},
    "Management": {"Store": {"PurgesPerMinute": 3, "PurgesKept": 1000}},
    "Outbound": {"AllowedNetworks": ["127.0.0.0/8"], "AllowHttp": True},
    "WebConsole": {"Enabled": True, "ConnectionsMax": 50, "SessionLifetime": "01:00:00", "RecheckInterval": "00:00:05"},
    "Pictures": {
        "Info": {"Enabled": True, "Location": False},
        "SigningPairs": [{"Key": PAIR["key"], "Salt": PAIR["salt"]}],
        "Dialects": [
            {"Name": "imgproxy"},
            {"Name": "thumbor", "PathPrefix": "/thumbs", "Key": "SECRET", "AutoFormats": ["webp"], "Ttl": "00:10:00"},
            {"Name": "thumbor", "PathPrefix": "/short", "Key": "SECRET", "SignatureLength": 12},
            {"Name": "thumbor", "Host": "open.example", "AllowUnsigned": True, "RespectOrientation": True},
            {"Name": "cloudflare", "Sizes": ["80", "160", "640", "x50", "100x*", "original"]},
            {"Name": "nextjs"},
            {"Name": "nextjs", "PathPrefix": "/blog", "Sizes": ["40"], "Qualities": [50], "AllowSvg": True},
        ],
    },
}


class Site:
    """A single server with a plan, and label the checks need to use it."""

    def __init__(self, binary: str, directory: str) -> None:
        self.program, self.directory = Program(binary, Clock(RELEASE_DAY), COMMON), directory
        self.images, self.data = os.path.join(directory, "images"), os.path.join(directory, "data")
        for name, content in {"photo.png": PHOTO, "drawing.svg": SVG, "notes.txt": b"This is not an image."}.items():
            write_file(os.path.join(self.images, name), content)
        write_file(os.path.join(self.data, "millrace.json"), json.dumps(SETTINGS))
        self.server = AdminServer(self.program, self.data, "--images", self.images)
        check_match("plans put", self.command("plans", "put", "shop", self.file("plan.json", PLAN))[0], 0)

    def file(self, name: str, content: Union[str, bytes]) -> str:
        return write_file(os.path.join(self.directory, name), content)

    def command(self, *arguments: str) -> Tuple[int, Any]:
        """Runs a management command. Returns its exit code and its JSON output."""
        result = self.program.run(*arguments, "--data", self.data, "--json")
        return result.returncode, parse_json(result.stdout)

    def now(self) -> datetime.datetime:
        return email.utils.parsedate_to_datetime(self.server.get("/health/ready").headers["date"])


class Tenant:
    """A new tenant with an API key and a signing pair."""

    def __init__(self, site: Site, name: str) -> None:
        self.server = site.server
        self.id = self.server.admin("POST", "/tenants", {"name": name, "plan": "shop"}).json["id"]
        self.pair = self.admin("POST", "/signing-pairs").json
        self.key = self.new_key("web", ALL_SCOPES)

    def new_key(self, name: str, scopes: List[str]) -> str:
        key: str = self.admin("POST", "/keys", {"name": name, "scopes": scopes}).json["key"]
        wait_for(lambda: self.server.get("/v1/jobs", key=key).status != 401)
        return key

    def admin(self, method: str, path: str, body: Any = None) -> Response:
        return self.server.admin(method, f"/tenants/{self.id}{path}", body)

    def call(self, method: str, path: str, body: Any = None, headers: Headers = None) -> Response:
        return self.server.call(method, path, body, headers, self.key)

    def put(self, path: str, image: bytes, headers: Headers = None) -> Response:
        return self.call("PUT", original_url(path), image, headers)

    def image(self, options: str, path: str, headers: Headers = None) -> Response:
        url = f"{options}/plain/original:///{urllib.parse.quote(path)}"
        return self.server.get(f"/t/{self.id}{sign(self.pair, url)}", headers)

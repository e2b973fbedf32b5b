"""The server and the tenants that the client uses."""
from __future__ import annotations

import json
import os
import shutil
from typing import Any, Dict, List

import v0_3.client.site
from harness.checks import check_match
from harness.clock import Clock
from harness.files import write_file
from harness.program import Program
from harness.signing import sign
from harness.stub import Reply, StubServer
from harness.web import Headers, Response, parse_json
from v0_3.api import AdminServer, original_url
from v0_3.client.samples import LOGO, PHOTO, TALL
from v0_3.client.site import COMMON, PAIR
from v0_4 import RELEASE_DIRECTORY
from v0_4.client.samples import BLUE_MARK, PQ, RED, flat_png

# Chosen so that no hour, day or billing month ends during the run.
RELEASE_DAY = "2027-01-02T12:10:00Z"
PLAN = {
    "currency": "EUR",
    "limits": {
        "requestsPerSecond": 2000, "burst": 4000, "inFlight": 50, "jobsOpen": 1000, "retentionSeconds": 86400,
        "bytesMax": 33554432, "pixelsMax": 100000000, "lanes": ["interactive", "heavy", "bulk"],
    },
}
SETTINGS = {
    "Edge": {"Originals": {"ReplacedBytesMax": 5e7}},
    "Limits": {"AllowVideo": True},
    "Management": {"Store": {"BudgetInterval": "00:00:01"}},
    "Outbound": {"AllowedNetworks": ["127.0.0.0/8"], "AllowHttp": True},
    "Pictures": {
        "Info": {"Enabled": True},
        "SigningPairs": [{"Key": PAIR["key"], "Salt": PAIR["salt"]}],
        "Dialects": [
            {"Name": "imgproxy"},
            {"Name": "thumbor", "PathPrefix": "/th", "AllowUnsigned": True, "Sizes": ["*x*", "original"]},
            {
                "Name": "thumbor", "PathPrefix": "/imagor", "AllowUnsigned": True, "Sizes": ["*x*", "original"],
                "ImagorFilters": True, "IgnoreSmart": True,
            },
            {"Name": "cloudflare", "Sizes": ["*x*", "original"]},
            {
                "Name": "cloudflare", "PathPrefix": "/strict", "Sizes": ["80", "40x40"], "PlainSources": True,
                "Options": ["width", "height", "fit=cover"],
            },
            {
                "Name": "imgproxy", "PathPrefix": "/img", "AllowUnsigned": True, "BaseUrl": "local:///",
                "Sizes": ["80", "40x40"], "PlainSources": True, "Options": ["width", "resize=fill:40:40"],
            },
        ],
    },
}


class Stub(StubServer):
    """An origin that serves TALL, and a webhook receiver that records its messages."""

    def __init__(self, clock: Clock) -> None:
        self.messages: List[Any] = []
        super().__init__(clock)
        self.base = f"http://localhost:{self.port}"

    def handle(self, method: str, path: str, headers: Dict[str, str], body: bytes) -> Reply:
        if method == "GET":
            return 200 if path == "/tall.png" else 404, {}, TALL
        self.messages.append(parse_json(body))
        return 204, {}, b""


class Site(v0_3.client.site.Site):
    """A single server with a plan, and the files that the checks use."""

    def __init__(self, binary: str, directory: str) -> None:
        self.program, self.directory = Program(binary, Clock(RELEASE_DAY), COMMON), directory
        self.stub = Stub(self.program.clock)
        self.images, self.data = os.path.join(directory, "images"), os.path.join(directory, "data")
        shutil.copytree(os.path.join(RELEASE_DIRECTORY, "samples"), self.images)
        for name, content in {
            "photo.png": PHOTO, "red.png": RED, "mark.png": BLUE_MARK, "clear.png": flat_png(40, 40, "00000000"),
            "pq.png": PQ, "shop/logo.png": LOGO, "notes.txt": b"This is not an image.",
            "drawing.svg": b'<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"><circle r="20"/></svg>',
        }.items():
            write_file(os.path.join(self.images, name), content)
        write_file(os.path.join(self.data, "millrace.json"), json.dumps(SETTINGS))
        self.server = AdminServer(self.program, self.data, "--images", self.images, "--log", "json")
        check_match("plans put", self.command("plans", "put", "shop", self.file("plan.json", json.dumps(PLAN)))[0], 0)

    def image(self, options: str, name: str, headers: Headers = None) -> Response:
        return self.server.get(sign(PAIR, f"{options}/plain/local:///{name}"), headers)

    def info(self, options: str, name: str) -> Any:
        return self.server.get("/info" + sign(PAIR, f"{options}/plain/local:///{name}")).json


class Tenant(v0_3.client.site.Tenant):
    """A new tenant, with shortcuts for the routes that 0.4 added."""

    def get(self, path: str) -> Response:
        return self.call("GET", original_url(path))

    def action(self, name: str, **fields: Any) -> Response:
        return self.call("POST", "/v1/originals:" + name, fields)

    def paths(self, query: str = "") -> List[str]:
        return [original["path"] for original in self.call("GET", "/v1/originals?" + query).json["originals"]]

    def convert(self, query: str, image: bytes = RED) -> Response:
        return self.call("POST", "/v1/images:convert?" + query, image)

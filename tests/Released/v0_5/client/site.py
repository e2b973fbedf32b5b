"""The server and the tenants that the client uses."""
from __future__ import annotations

import base64
import json
import os
from typing import Any, Dict, List

import v0_3.client.site
import v0_4.client.site
from harness.checks import check_match
from harness.clock import Clock
from harness.program import Program
from v0_3.api import AdminServer
from v0_4.client.site import PLAN
from v0_5.client.samples import IMAGES

# Chosen so that no hour, day or billing month ends during the run.
RELEASE_DAY = "2027-01-04T12:10:00Z"
KEY = b"a key for this fixture"
COMMON = {
    "Edge__Serving__DrainDelay": "0s", "Pictures__Cache__ReadTimeout": "10s", "Pictures__Cache__FreeBytesMin": "0",
}
# The seconds that each way of writing a duration means.
DURATIONS = {"2000ms": 2, "30s": 30, "1h30m": 5400, "1.5h": 5400, "7d": 604800, "24:00:00": 86400, "2": 172800}
UNSIGNED: Dict[str, Any] = {"AllowUnsigned": True, "Sizes": ["*x*", "original"]}
SETTINGS = {"Pictures": {"Info": {"Enabled": True}, "Dialects": [
    {"Name": "imgproxy", "BaseUrl": "local:///", **UNSIGNED},
    {"Name": "cloudflare", "Sizes": UNSIGNED["Sizes"]},
    {"Name": "imagesharp", "PathPrefix": "/is", **UNSIGNED},
    {"Name": "imgix", "PathPrefix": "/ix", **UNSIGNED},
    {"Name": "imagesharp", "PathPrefix": "/signed-is", "Key": base64.b64encode(KEY).decode()},
    {"Name": "imgix", "PathPrefix": "/signed-ix", "Key": KEY.decode()},
    *({"Name": "imgix", "PathPrefix": f"/ttl{at}", "Ttl": ttl, **UNSIGNED} for at, ttl in enumerate(DURATIONS)),
]}}


class Site(v0_3.client.site.Site):
    """A single server with a plan, and the files that the checks use."""

    def __init__(self, binary: str, directory: str) -> None:
        self.program, self.directory = Program(binary, Clock(RELEASE_DAY), COMMON), directory
        self.images, self.data = self.path("images"), self.path("data")
        for name, content in IMAGES.items():
            self.file("images/" + name, content)
        self.file("data/millrace.json", json.dumps(SETTINGS))
        self.server = AdminServer(self.program, self.data, "--images", self.images, "--log", "json")
        check_match("plans put", self.command("plans", "put", "shop", self.file("plan.json", json.dumps(PLAN)))[0], 0)

    def path(self, name: str) -> str:
        return os.path.join(self.directory, name)


class Tenant(v0_4.client.site.Tenant):
    """A new tenant, with shortcuts for the trash and the `originals` commands."""

    def __init__(self, site: Site, name: str) -> None:
        super().__init__(site, name)
        self.site = site
        self.key_file = site.file(name + ".key", self.key)

    def trash(self, query: str = "") -> Any:
        return self.call("GET", "/v1/originals:trash?" + query).json

    def check_command(self, *arguments: str, code: int = 0, paths: List[str]) -> str:
        """Checks the exit code of an `originals` command and the paths after it. Returns its output."""
        result = self.site.program.run("originals", *arguments, "--data", self.site.data, "--key-file", self.key_file)
        label = " ".join(argument.replace(self.site.directory, "") for argument in arguments)
        check_match("originals " + label, (result.returncode, self.paths()), (code, paths))
        return result.stdout

"""The main server of the 0.2 client and its image URLs."""
from __future__ import annotations

import json
import os
from typing import List, Tuple

from harness.images import PHOTO
from harness.polling import wait_for
from harness.program import Program
from harness.server import NO_DRAIN_DELAY, Server, free_url
from harness.signing import sign
from harness.web import Headers, Response, request
from v0_2.client.origin import Origin
from v0_2.client.samples import FILES, with_exif

PHOTO_SOURCE = "/plain/local:///photo.png"
PAIR = {"key": "a1" * 32, "salt": "b2" * 32}
BASE_SETTINGS = {
    "Outbound__AllowedNetworks__0": "127.0.0.0/8",
    "Outbound__AllowHttp": "true",
    **NO_DRAIN_DELAY,
    "Metering__BatchInterval": "00:00:00.100",
    "Pictures__Cache__ReadTimeout": "00:00:10",
    "Pictures__Cache__FreeBytesMin": "0",
}


def spellings(options: str) -> List[str]:
    """Expands the aliases of the first option: "width|w:160" gives "width:160" and "w:160"."""
    names, rest = options.split(":", 1)
    return [f"{name}:{rest}" for name in names.split("|")]


class Site:
    """A server with an image directory, a server-level signing pair, one tenant and an origin."""

    def __init__(self, program: Program, directory: str) -> None:
        self.program, self.directory, self.origin = program, directory, Origin(program.clock)
        self.images, self.metrics = os.path.join(directory, "images"), free_url()
        os.makedirs(os.path.join(self.images, "acme"))
        for name, content in FILES.items():
            self.write(name, content)
        data = os.path.join(directory, "data")
        os.mkdir(data, 0o700)
        settings = {
            "SigningPairs": [{"Key": PAIR["key"], "Salt": PAIR["salt"]}],
            "Watermark": {"Path": os.path.join(self.images, "mark.png")},
            "Url": {"AllowLimits": True, "Presets": ["thumb=rs:fill:30:20", "api=width=40&height=40&fit=cover"]},
        }
        with open(os.path.join(data, "millrace.json"), "w", encoding="utf-8") as file:
            json.dump({"Pictures": settings}, file)
        self.server = Server(program, data, "--images", self.images, "--metrics-urls", self.metrics, env=BASE_SETTINGS)
        self.key = self.create_tenant("First", "standard")[1]
        wait_for(lambda: self.post("/v1/images:convert?width=1").status == 200)
        jpeg = self.get("/f:jpg" + PHOTO_SOURCE).body
        self.write("turned.jpg", with_exif(jpeg))
        self.write("cut.jpg", jpeg[: len(jpeg) * 2 // 3])
        self.write("framed.png", self.get("/pd:20/bg:f00" + PHOTO_SOURCE).body)

    def write(self, name: str, content: bytes) -> None:
        """Writes a file to the image directory."""
        with open(os.path.join(self.images, name), "wb") as file:
            file.write(content)

    def create_tenant(self, name: str, plan: str) -> Tuple[str, str]:
        """Creates a tenant with an API key. Returns the tenant ID and the key."""
        tenant_id = self.server.manage("POST", "/admin/v1/tenants", {"name": name, "plan": plan}).json["id"]
        key = {"name": "all", "scopes": ["convert", "jobs", "usage", "account"]}
        return tenant_id, self.server.manage("POST", f"/admin/v1/tenants/{tenant_id}/keys", key).json["key"]

    def get(self, path: str, headers: Headers = None) -> Response:
        """Signs and requests a path."""
        return self.server.get(sign(PAIR, path), headers)

    def get_file(self, options: str, name: str) -> Response:
        """Requests a file from the image directory with the given options."""
        return self.get(f"/{options}/plain/local:///{name}")

    def post(self, path: str, body: bytes = PHOTO) -> Response:
        """Posts an image with the API key of the first tenant."""
        return request(self.server.base, "POST", path, body, key=self.key)

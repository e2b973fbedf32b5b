"""A tenant of the shared server."""
from __future__ import annotations

import urllib.parse
from typing import Any, List

from client.samples import RED
from client.site import Site
from harness.api import original_url
from harness.checks import check_match
from harness.polling import wait_for
from harness.signing import sign
from harness.web import Headers, Response

ALL_SCOPES = ["convert", "jobs", "usage", "account"]


class Tenant:
    """A new tenant with an API key and a signing pair."""

    def __init__(self, site: Site, name: str, plan: str = "shop") -> None:
        self.site, self.server = site, site.server
        self.id = self.server.admin("POST", "/tenants", {"name": name, "plan": plan}).json["id"]
        self.pair = self.admin("POST", "/signing-pairs").json
        self.key = self.new_key("web", ALL_SCOPES)
        self.key_file = site.file(name + ".key", self.key + "\n")

    def new_key(self, name: str, scopes: List[str]) -> str:
        key: str = self.admin("POST", "/keys", {"name": name, "scopes": scopes}).json["key"]
        wait_for(lambda: self.server.get("/v1/jobs", key=key).status != 401)
        return key

    def admin(self, method: str, path: str, body: Any = None) -> Response:
        """Calls an operator's route for this tenant."""
        return self.server.admin(method, f"/tenants/{self.id}{path}", body)

    def call(self, method: str, path: str, body: Any = None, headers: Headers = None, key: str = "") -> Response:
        return self.server.call(method, path, body, headers, key or self.key)

    def convert(self, query: str, image: bytes = RED) -> Response:
        return self.call("POST", "/v1/images:convert?" + query, image)

    def put(self, path: str, image: bytes, headers: Headers = None) -> Response:
        return self.call("PUT", original_url(path), image, headers)

    def get(self, path: str) -> Response:
        return self.call("GET", original_url(path))

    def action(self, name: str, **fields: Any) -> Response:
        return self.call("POST", "/v1/originals:" + name, fields)

    def paths(self, query: str = "") -> List[str]:
        return [original["path"] for original in self.call("GET", "/v1/originals?" + query).json["originals"]]

    def trash(self, query: str = "") -> Any:
        return self.call("GET", "/v1/originals:trash?" + query).json

    def image(self, options: str, path: str, headers: Headers = None) -> Response:
        """Requests an original by a signed image URL."""
        url = f"{options}/plain/original:///{urllib.parse.quote(path)}"
        return self.server.get(f"/t/{self.id}{sign(self.pair, url)}", headers)

    def check_command(self, *arguments: str, code: int = 0, paths: List[str]) -> str:
        """Checks the exit code of an `originals` command and the paths after it. Returns its output."""
        result = self.site.program.run("originals", *arguments, "--data", self.site.data, "--key-file", self.key_file)
        label = " ".join(argument.replace(self.site.directory, "") for argument in arguments)
        check_match("originals " + label, (result.returncode, self.paths()), (code, paths))
        return result.stdout

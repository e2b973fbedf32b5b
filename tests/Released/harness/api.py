"""Shortcuts for the routes of originals and of the admin API."""
from __future__ import annotations

import hashlib
import urllib.parse

from harness.program import Program, Variables
from harness.server import Server, free_url
from harness.web import Body, Headers, Response, request


def sha256(data: bytes) -> str:
    return hashlib.sha256(data).hexdigest()


def original_url(path: str) -> str:
    return "/v1/originals/" + urllib.parse.quote(path)


class AdminServer(Server):
    """`millrace serve` with the admin API at the address in --admin-urls."""

    def __init__(self, program: Program, data: str, *flags: str, env: Variables = None) -> None:
        self.admin_base = free_url()
        super().__init__(program, data, "--admin-urls", self.admin_base, *flags, env=env)

    def admin(self, method: str, path: str, body: Body = None, headers: Headers = None, key: str = "") -> Response:
        """Calls a path under /admin/v1, by default as the owner. A PUT without headers replaces any version."""
        if method == "PUT" and headers is None:
            headers = {"If-Match": "*"}
        return request(self.admin_base, method, "/admin/v1" + path, body, headers, key or self.operator_secret)

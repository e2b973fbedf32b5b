"""A temporary copy of the data directory of release 0.1, with its expectations."""
from __future__ import annotations

import json
import os
import subprocess
import time

from harness.clock import Clock
from harness.files import extract_data, read_text
from harness.program import Program
from harness.web import Body, Headers, Response, request

RELEASE_DIRECTORY = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))


class Fixture:
    """The extracted data at a fixed date. The suite sets base when it has started a server."""

    def __init__(self, binary: str, data: str, date: str) -> None:
        extract_data(RELEASE_DIRECTORY, data)
        self.program = Program(binary, Clock(date, shift_file_times=False))
        self.data, self.base = data, ""
        self.expected = json.loads(read_text(RELEASE_DIRECTORY, "expect.json"))

    def command(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        """Runs a command on the data directory."""
        return self.program.run(*arguments, "--data", self.data)

    def key(self, tenant_name: str) -> str:
        return str(self.expected["tenants"][tenant_name]["key"])

    def request(
        self, method: str, path: str, key: str, body: Body = None, headers: Headers = None, base: str = ""
    ) -> Response:
        """Sends a request, with up to 20 attempts while the status is 429 or 503."""
        for _ in range(20):
            response = request(base or self.base, method, path, body, headers, key)
            if response.status not in (429, 503):
                break
            time.sleep(min(float(response.headers.get("retry-after") or 1), 10))
        return response

"""The server that most checks share."""
from __future__ import annotations

import datetime
import json
import os
import shlex
from typing import Any, Tuple, Union

from client.samples import FILES, with_exif
from client.settings import COMMON, PAIR, PLAN, create_settings
from client.stub import Stub
from harness.api import AdminServer
from harness.checks import check, check_match
from harness.clock import Clock
from harness.files import write_file
from harness.program import Program, Variables
from harness.server import free_url
from harness.signing import sign
from harness.web import Headers, Response, parse_json, request

# Chosen so that no hour, day or billing month ends during the run.
TODAY = "2027-01-05T12:05:00Z"
PHOTO_SOURCE = "/plain/local:///photo.png"


class Site:
    """A single server with a directory of images, a signing pair, a mount of each dialect and the plan "shop"."""

    def __init__(self, binary: str, directory: str) -> None:
        self.program, self.directory = Program(binary, Clock(TODAY), COMMON), directory
        self.images, self.data = self.path("images"), self.path("data")
        self.stub, self.metrics = Stub(self.program.clock), free_url()
        for name, content in FILES.items():
            self.file("images/" + name, content)
        self.file("data/millrace.json", json.dumps(create_settings(directory)))
        flags = ("--images", self.images, "--metrics-urls", self.metrics, "--log", "json")
        self.server = AdminServer(self.program, self.data, *flags)
        check_match("plans put", self.command("plans", "put", "shop", self.file("plan.json", PLAN))[0], 0)
        jpeg = self.image("f:jpg", "photo.png").body
        self.file("images/turned.jpg", with_exif(jpeg))
        self.file("images/cut.jpg", jpeg[: len(jpeg) * 2 // 3])
        self.file("images/framed.png", self.image("pd:20/bg:f00", "photo.png").body)

    def path(self, *parts: str) -> str:
        return os.path.join(self.directory, *parts)

    def file(self, name: str, content: Union[str, bytes]) -> str:
        """Writes a file, and returns its path."""
        return write_file(self.path(name), content)

    def command(self, *arguments: str) -> Tuple[int, Any]:
        """Runs a management command. Returns its exit code and its JSON output."""
        result = self.program.run(*arguments, "--data", self.data, "--json")
        return result.returncode, parse_json(result.stdout)

    def expect(self, code: int, line: str, stdin: bytes = b"", env: Variables = None) -> bytes:
        """Runs a command line as a script would, and checks its exit code. Returns its output."""
        result = self.program.run_binary(*shlex.split(line), stdin=stdin, env=env)
        check(f"{line.replace(self.directory, '')}: exit code {code}", result.returncode == code, result)
        return result.stdout

    def now(self) -> datetime.datetime:
        return datetime.datetime.fromtimestamp(int(self.program.clock.now()), datetime.timezone.utc)

    def get(self, path: str, headers: Headers = None) -> Response:
        """Signs a path with the server's pair, and requests it."""
        return self.server.get(sign(PAIR, path), headers)

    def image(self, options: str, name: str) -> Response:
        """Requests a file of the image directory."""
        return self.get(f"/{options}/plain/local:///{name}")

    def info(self, options: str, name: str) -> Any:
        return self.server.get("/info" + sign(PAIR, f"/{options}/plain/local:///{name}")).json

    def read_metrics(self) -> str:
        return request(self.metrics, "GET", "/metrics").body.decode()

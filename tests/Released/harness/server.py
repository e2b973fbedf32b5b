"""Starts and stops long-running Millrace processes."""
from __future__ import annotations

import contextlib
import os
import random
import signal
import socket
import subprocess
from typing import List, Sequence

from harness.files import read_text
from harness.polling import wait_for
from harness.program import Program, Variables
from harness.web import Body, Headers, Response, request

# Skips the five seconds that a server waits for load balancers before it stops.
NO_DRAIN_DELAY = {"Edge__Serving__DrainDelay": "00:00:00"}

# The system assigns none of these ports to other sockets, and the C# tests use higher ones.
PORTS = range(11_000, 20_000)

_untried_ports = random.sample(PORTS, len(PORTS))
_started: List[Process] = []


def free_url() -> str:
    """Returns a loopback URL with an unused port. No port is returned twice, because its server may start later."""
    while True:
        port = _untried_ports.pop()
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return f"http://127.0.0.1:{port}"


def stop_all() -> None:
    while _started:
        _started.pop().stop()


class Process:
    """A background process that writes its output to <log_path>.out and <log_path>.err."""

    def __init__(self, program: Program, arguments: Sequence[str], log_path: str, env: Variables = None) -> None:
        self._log_path = log_path
        with open(log_path + ".out", "wb") as stdout, open(log_path + ".err", "wb") as stderr:
            self._process = subprocess.Popen(
                [program.path, *arguments], stdin=subprocess.DEVNULL, stdout=stdout, stderr=stderr,
                env=program.environment(env), start_new_session=True,
            )
        _started.append(self)

    def stdout(self) -> str:
        return read_text(self._log_path + ".out")

    def stderr(self) -> str:
        return read_text(self._log_path + ".err")

    def output(self) -> str:
        return self.stdout() + self.stderr()

    def has_exited(self) -> bool:
        return self._process.poll() is not None

    def stop(self) -> int:
        """Sends SIGTERM, waits up to a minute, and kills what remains of the process group. Returns the exit code."""
        if self._process.returncode is None:
            self._process.send_signal(signal.SIGTERM)
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._process.wait(60)
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self._process.pid, signal.SIGKILL)
        return self._process.wait()


class Service(Process):
    """A process that listens at a URL. The constructor returns when the service is ready, or raises RuntimeError."""

    def __init__(
        self, program: Program, base: str, log_path: str, arguments: Sequence[str], env: Variables = None
    ) -> None:
        self.base = base
        super().__init__(program, arguments, log_path, env)
        if not wait_for(lambda: self.has_exited() or self._is_ready(), 180) or self.has_exited():
            raise RuntimeError("The server did not start: " + self.output()[-1500:])

    def _is_ready(self) -> bool:
        # The server prints its first line after it has written the operator files to the data directory.
        try:
            return bool(self.stdout()) and self.get("/health/ready").status == 200
        except OSError:
            return False

    def get(self, path: str, headers: Headers = None, key: str = "") -> Response:
        return self.call("GET", path, None, headers, key)

    def call(self, method: str, path: str, body: Body = None, headers: Headers = None, key: str = "") -> Response:
        return request(self.base, method, path, body, headers, key)


class Server(Service):
    """`millrace serve` on a free port.

    If env contains IMGPROXY_BIND, the address is passed in that variable instead of --urls.
    """

    def __init__(self, program: Program, data: str, *flags: str, env: Variables = None) -> None:
        self.base, self.data = free_url(), data
        if env and "IMGPROXY_BIND" in env:
            env = {**env, "IMGPROXY_BIND": self.base.replace("http://", "")}
        else:
            flags = ("--urls", self.base, *flags)
        super().__init__(program, self.base, data, ["serve", "--data", data, *flags], env)

    @property
    def management_url(self) -> str:
        return read_text(self.data, "management.url").strip()

    @property
    def operator_url(self) -> str:
        return read_text(self.data, "operator.url").strip()

    @property
    def operator_secret(self) -> str:
        return read_text(self.data, "operator.secret").strip()

    def manage(self, method: str, path: str, body: Body = None, key: str = "") -> Response:
        """Calls the management API, as the owner unless a key is given. A PUT sends the current ETag in If-Match."""
        base, token = self.management_url, key or self.operator_secret
        etag = request(base, "GET", path, key=token).headers.get("etag") if method == "PUT" else None
        return request(base, method, path, body, {"If-Match": etag} if etag else {}, token)

    def purge(self, query: str) -> Response:
        """Deletes cached images through the internal listener."""
        path, headers = "/internal/v1/pictures?" + query, {"Millrace-Operator": "ann"}
        return request(self.operator_url, "DELETE", path, None, headers, self.operator_secret)

"""Base class for the HTTP servers that Millrace calls during a test."""
from __future__ import annotations

import contextlib
import http.server
import threading
from typing import Dict, Optional, Tuple

from harness.clock import Clock

Reply = Tuple[int, Dict[str, str], bytes]


class StubServer:
    """Listens on a free loopback port until the script exits. The Date header follows the given clock."""

    def __init__(self, clock: Clock) -> None:
        stub = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
                headers = {name.lower(): value for name, value in self.headers.items()}
                status, reply_headers, reply_body = stub.handle(self.command, self.path, headers, body)
                with contextlib.suppress(OSError):  # The client may have timed out and disconnected.
                    self.send_response(status)
                    for name, value in {"Content-Length": str(len(reply_body)), **reply_headers}.items():
                        self.send_header(name, value)
                    self.end_headers()
                    self.wfile.write(reply_body)

            do_POST = do_GET

            def date_time_string(self, timestamp: Optional[float] = None) -> str:
                return clock.format("%a, %d %b %Y %H:%M:%S GMT")

            def log_message(self, *_: object) -> None:
                pass

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.port = server.server_port
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def handle(self, method: str, path: str, headers: Dict[str, str], body: bytes) -> Reply:
        """Returns the status, headers and body of the response. Called concurrently."""
        raise NotImplementedError

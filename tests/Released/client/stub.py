"""The client's own HTTP server, which serves source images and receives webhooks."""
from __future__ import annotations

import hashlib
import time
from typing import Dict, List, Tuple

from harness.clock import Clock
from harness.stub import Reply, StubServer

Call = Tuple[str, Dict[str, str], bytes]


class Stub(StubServer):
    """Serves registered files with validators. Records each POST request, and answers it with self.status."""

    def __init__(self, clock: Clock) -> None:
        self._files: Dict[str, Tuple[int, bytes, Dict[str, str], float]] = {}
        self._calls: List[Tuple[str, int]] = []
        self._posts: List[Call] = []
        self.status = 204
        super().__init__(clock)
        self.base = f"http://localhost:{self.port}"

    def handle(self, method: str, path: str, headers: Dict[str, str], body: bytes) -> Reply:
        if method == "POST":
            status = self.status
            self._posts.append((path, headers, body))
            return status, {}, b""
        status, content, extra_headers, delay = self._files.get(path.split("?")[0], (404, b"", {}, 0))
        etag = f'"{hashlib.md5(content).hexdigest()}"'
        if status == 200 and headers.get("if-none-match") == etag:
            status, content = 304, b""
        self._calls.append((path, status))
        time.sleep(delay)
        return status, {"ETag": etag, **extra_headers}, content

    def put(self, path: str, body: bytes, cache_control: str = "", status: int = 200, delay: float = 0) -> str:
        """Adds or replaces a file and returns its URL. The delay is in seconds."""
        self._files[path] = (status, body, {"Cache-Control": cache_control} if cache_control else {}, delay)
        return self.base + path

    def statuses(self, path: str) -> List[int]:
        """Returns the statuses of all responses for the path, in order."""
        return [status for requested, status in self._calls if requested == path]

    def calls_to(self, path: str) -> List[Call]:
        """Returns the POST requests for the path, in order."""
        return [call for call in list(self._posts) if call[0] == path]

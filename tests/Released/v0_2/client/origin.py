"""The HTTP server for remote source images."""
from __future__ import annotations

import hashlib
import time
from typing import Dict, List, Tuple

from harness.clock import Clock
from harness.stub import Reply, StubServer


class Origin(StubServer):
    """Serves registered files, supports If-None-Match, and records the status of each response."""

    def __init__(self, clock: Clock) -> None:
        self._files: Dict[str, Tuple[int, bytes, Dict[str, str], float]] = {}
        self._calls: List[Tuple[str, int]] = []
        super().__init__(clock)

    def handle(self, method: str, path: str, headers: Dict[str, str], body: bytes) -> Reply:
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
        return f"http://localhost:{self.port}{path}"

    def statuses(self, path: str) -> List[int]:
        """Returns the statuses of all responses for the path, in order."""
        return [status for requested, status in self._calls if requested == path]

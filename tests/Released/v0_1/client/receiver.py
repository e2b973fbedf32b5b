"""The server that receives webhooks and usage events, and serves one source image."""
from __future__ import annotations

from typing import Dict, List, Tuple

from harness.clock import Clock
from harness.images import PHOTO
from harness.stub import Reply, StubServer

Call = Tuple[str, Dict[str, str], bytes]


class Receiver(StubServer):
    """Records the path, headers and body of each POST request, and responds with self.status."""

    def __init__(self, clock: Clock) -> None:
        self.calls: List[Call] = []
        self.status = 204
        super().__init__(clock)

    def handle(self, method: str, path: str, headers: Dict[str, str], body: bytes) -> Reply:
        if method == "GET":
            return (200, {}, PHOTO) if path == "/photo.png" else (404, {}, b"")
        status = self.status
        self.calls.append((path, headers, body))
        return status, {}, b""

    def calls_to(self, path: str) -> List[Call]:
        return [call for call in list(self.calls) if call[0] == path]

"""Builds API requests."""
from __future__ import annotations

from typing import Dict, Optional, Tuple

from harness.web import Body, Headers, Response, request


class Api:
    """A base URL with a default key. Call the instance to send a request."""

    def __init__(self, base: str, key: str = "") -> None:
        self.base, self.key = base, key

    def __call__(
        self, method: str, path: str, body: Body = None, headers: Headers = None, key: Optional[str] = None
    ) -> Response:
        return request(self.base, method, path, body, headers, self.key if key is None else key)


def multipart(**files: bytes) -> Tuple[bytes, Dict[str, str]]:
    """Encodes files as multipart/form-data. Returns the body and the request headers."""
    body = b""
    for name, data in files.items():
        head = f'--cut\r\nContent-Disposition: form-data; name="{name}"; filename="{name}.png"\r\n'
        body += head.encode() + b"Content-Type: image/png\r\n\r\n" + data + b"\r\n"
    return body + b"--cut--\r\n", {"Content-Type": "multipart/form-data; boundary=cut"}

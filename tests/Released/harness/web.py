"""A minimal HTTP client."""
from __future__ import annotations

import http.client
import json
import re
import urllib.parse
from typing import Any, Dict, List, Mapping, Optional, Tuple, Union

from harness.images import Size, image_size

Body = Union[bytes, Dict[str, Any], None]
Headers = Optional[Mapping[str, str]]

PROBLEM_PREFIX = "urn:millrace:problem:"


def parse_json(text: Union[str, bytes]) -> Any:
    """Parses JSON. Returns an empty object for any other text."""
    try:
        return json.loads(text)
    except ValueError:
        return {}


class Response:
    """A complete HTTP response. Header names are in lower case."""

    def __init__(self, status: int, headers: List[Tuple[str, str]], body: bytes) -> None:
        self.status = status
        self.headers = {name.lower(): value for name, value in headers}
        self.body = body

    @property
    def json(self) -> Any:
        """The parsed body, or an empty dictionary if the body is not JSON."""
        return parse_json(self.body)

    @property
    def problem_type(self) -> Optional[str]:
        """The "type" field of a problem details body."""
        body = self.json
        return body.get("type") if isinstance(body, dict) else None

    @property
    def error_code(self) -> str:
        """The problem type without its URN prefix, for example "not-found"."""
        return (self.problem_type or "").replace(PROBLEM_PREFIX, "")

    @property
    def outcome(self) -> Tuple[int, str]:
        """The status, with the error code for an error and the media type otherwise."""
        if self.status >= 400:
            return self.status, self.error_code
        return self.status, self.headers.get("content-type", "").split(";")[0]

    @property
    def size(self) -> Size:
        """The width and height of a PNG, GIF, WebP or JPEG body."""
        return image_size(self.body)

    @property
    def max_age(self) -> Optional[int]:
        found = re.search(r"(?<!-)max-age=(\d+)", self.headers.get("cache-control", ""))
        return int(found[1]) if found else None

    @property
    def is_hit(self) -> bool:
        """Whether the Cache-Status header reports a cache hit."""
        return "hit" in self.headers.get("cache-status", "").replace(" ", "").split(";")

    def __repr__(self) -> str:
        return f"{self.status} {self.headers.get('content-type')} {self.size or self.body[:300]!r}"


def request(base: str, method: str, path: str, body: Body = None, headers: Headers = None, key: str = "") -> Response:
    """Sends one request on a new connection. A dictionary body is sent as JSON, and the key as a bearer token."""
    url, all_headers = urllib.parse.urlsplit(base), dict(headers or {})
    if key:
        all_headers["Authorization"] = "Bearer " + key
    if isinstance(body, dict):
        body = json.dumps(body).encode()
        all_headers.setdefault("Content-Type", "application/json")
    connection = http.client.HTTPConnection(url.hostname or "", url.port, timeout=120)
    try:
        connection.request(method, path, body, all_headers)
        response = connection.getresponse()
        return Response(response.status, response.getheaders(), response.read())
    finally:
        connection.close()

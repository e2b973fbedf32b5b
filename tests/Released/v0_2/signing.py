"""URL signing as in imgproxy."""
from __future__ import annotations

import base64
import hmac
from typing import Mapping, Union


def base64url(data: Union[str, bytes]) -> str:
    """Encodes as URL-safe Base64 without padding."""
    return base64.urlsafe_b64encode(data.encode() if isinstance(data, str) else data).decode().rstrip("=")


def sign(pair: Mapping[str, str], path: str, signature_bytes: int = 32) -> str:
    """Prefixes the path with its signature."""
    digest = hmac.new(bytes.fromhex(pair["key"]), bytes.fromhex(pair["salt"]) + path.encode(), "sha256").digest()
    return "/" + base64url(digest[:signature_bytes]) + path

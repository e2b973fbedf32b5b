"""URL signing as in imgproxy and thumbor."""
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


def sign_thumbor(key: str, path: str, algorithm: str = "sha1") -> str:
    """Puts the signature of the thumbor dialect in front of a path that has no leading slash."""
    return f"/{base64.urlsafe_b64encode(hmac.new(key.encode(), path.encode(), algorithm).digest()).decode()}/{path}"

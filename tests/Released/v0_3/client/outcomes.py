"""Expected values of Response.outcome."""
from __future__ import annotations

PNG, JPEG, WEBP, AVIF = ((200, "image/" + name) for name in ("png", "jpeg", "webp", "avif"))
JSON, HTML = (200, "application/json"), (200, "text/html")
ABSENT, UNMET, BAD = (404, "original-not-found"), (412, "precondition-failed"), (400, "bad-parameter")

"""Expected values of Response.outcome."""
from __future__ import annotations

PNG, JPEG, WEBP, AVIF = ((200, "image/" + name) for name in ("png", "jpeg", "webp", "avif"))
JSON, HTML = (200, "application/json"), (200, "text/html")
ABSENT, UNMET, BAD = (404, "original-not-found"), (412, "precondition-failed"), (400, "bad-parameter")
NOT_FOUND, SOURCE_REJECTED, BAD_SIGNATURE = (404, "not-found"), (404, "source-refused"), (403, "signature-invalid")

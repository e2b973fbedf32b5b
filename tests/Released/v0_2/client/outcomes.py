"""Values of Response.outcome that several modules expect."""
from __future__ import annotations

PNG, JPEG, WEBP, AVIF = ((200, "image/" + name) for name in ("png", "jpeg", "webp", "avif"))
NOT_FOUND, SOURCE_REJECTED, BAD_SIGNATURE = (404, "not-found"), (404, "source-refused"), (403, "signature-invalid")

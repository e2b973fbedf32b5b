"""The images that the client sends."""
from __future__ import annotations

from harness.images import striped_png

PHOTO, TALL, LOGO = striped_png(320, 200), striped_png(100, 200), striped_png(20, 10)
SVG = b'<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"><script>f()</script><circle r="20"/></svg>'

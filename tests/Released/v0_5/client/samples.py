"""The images and names that the client sends."""
from __future__ import annotations

import struct
import zlib
from typing import Callable

from harness.images import png_chunk, striped_png
from v0_4.client.pixels import COLORS
from v0_4.client.samples import PEOPLE


def painted(width: int, height: int, paint: Callable[[int, int], str]) -> bytes:
    """Returns a PNG image whose pixels have the named colors."""
    rows = b"".join(b"\0" + bytes.fromhex("".join(COLORS[paint(x, y)] for x in range(width))) for y in range(height))
    header = png_chunk(b"IHDR", struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0))
    return b"\x89PNG\r\n\x1a\n" + header + png_chunk(b"IDAT", zlib.compress(rows)) + png_chunk(b"IEND", b"")


FIRST, SECOND, THIRD = striped_png(20, 10), striped_png(20, 11), striped_png(20, 12)
IMAGES = {
    # Red and green above blue and yellow.
    "q.png": painted(120, 80, lambda x, y: (("red", "green"), ("blue", "yellow"))[y // 40][x // 60]),
    "bordered.png": painted(120, 80, lambda x, y: "red" if 30 <= x < 90 and 20 <= y < 60 else "white"),
    "mark.png": painted(10, 10, lambda x, y: "cyan"),
    "people.jpg": PEOPLE,
}
COMPOSED, DECOMPOSED = "caf\u00e9", "cafe\u0301"

"""Source files for the image directory."""
from __future__ import annotations

import struct
from typing import Tuple

from harness.images import PHOTO, gif, png


def pdf(*pages: Tuple[int, int]) -> bytes:
    """Creates a PDF with blank pages of the given sizes."""
    kids = b" ".join(b"%d 0 R" % (3 + index) for index in range(len(pages)))
    objects = [b"<</Type/Catalog/Pages 2 0 R>>", b"<</Type/Pages/Count %d/Kids[%s]>>" % (len(pages), kids)]
    objects += [b"<</Type/Page/Parent 2 0 R/MediaBox[0 0 %d %d]>>" % page for page in pages]
    out, table = b"%PDF-1.4\n", b"0000000000 65535 f \n"
    for number, content in enumerate(objects, 1):
        table += b"%010d 00000 n \n" % len(out)
        out += b"%d 0 obj\n%s\nendobj\n" % (number, content)
    count = len(objects) + 1
    outcome = b"trailer<</Size %d/Root 1 0 R>>\nstartxref\n%d\n%%%%EOF\n" % (count, len(out))
    return out + b"xref\n0 %d\n" % count + table + outcome


def with_exif(jpeg: bytes) -> bytes:
    """Adds EXIF data to a JPEG: a manufacturer, a copyright and orientation 6 (rotate by 90 degrees)."""
    fields = [(0x10F, 2, 8, 50), (0x112, 3, 1, 6), (0x8298, 2, 8, 58)]
    exif = b"Exif\0\0II*\0\x08\0\0\0\x03\0" + b"".join(struct.pack("<HHII", *field) for field in fields)
    exif += b"\0\0\0\0Pinhole\0(c) Ann\0"
    return jpeg[:2] + b"\xff\xe1" + struct.pack(">H", len(exif) + 2) + exif + jpeg[2:]


def is_progressive(jpeg: bytes) -> bool:
    """Returns True if the JPEG has a progressive frame header and more than one scan."""
    return b"\xff\xc2" in jpeg and jpeg.count(b"\xff\xda") > 1


MARK = png(20, 10)
FILES = {
    "photo.png": PHOTO,
    "photo@2x.png": png(64, 40),
    "mark.png": MARK,
    "clear.png": png(40, 20, alpha=True),
    "deep.png": png(40, 20, depth=16),
    "film.gif": gif(10, 4, loop=False),
    "pages.pdf": pdf((60, 80), (90, 30)),
    "drawing.svg": b'<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"><circle r="20"/></svg>',
    "picture.bmp": b"BM" + struct.pack("<IIIIiiHH24x", 78, 0, 54, 40, 4, 2, 1, 24) + bytes(range(24)),
    "icon.ico": struct.pack("<HHHBBBBHHII", 0, 1, 1, 20, 10, 0, 0, 1, 24, len(MARK), 22) + MARK,
    "flat.psd": b"8BPS" + struct.pack(">H6xHIIHH14x", 1, 3, 4, 6, 8, 3) + bytes(range(72)),
    "notes.txt": b"These are words, and they are no picture of any kind.",
    "acme/own.png": png(30, 20),
}

"""The images that the client sends. Those in files/ were generated for these tests."""
from __future__ import annotations

import pathlib
import struct
import zlib
from typing import Callable, Dict, Tuple

from harness.images import PHOTO, gif, png, png_chunk, striped_png
from harness.pixels import COLORS


def sample(name: str) -> bytes:
    return pathlib.Path(__file__).with_name("files").joinpath(name).read_bytes()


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


def flat_png(width: int, height: int, color: str, chunks: bytes = b"") -> bytes:
    """Returns a PNG image of one color, given as RRGGBB or RRGGBBAA. The chunks precede the pixels."""
    header = struct.pack(">IIBBBBB", width, height, 8, 2 if len(color) == 6 else 6, 0, 0, 0)
    pixels = png_chunk(b"IDAT", zlib.compress((b"\0" + bytes.fromhex(color) * width) * height))
    return b"\x89PNG\r\n\x1a\n" + png_chunk(b"IHDR", header) + chunks + pixels + png_chunk(b"IEND", b"")


def painted(width: int, height: int, paint: Callable[[int, int], str]) -> bytes:
    """Returns a PNG image whose pixels have these colors, which are names or RRGGBB."""
    colors = [[COLORS.get(paint(x, y), paint(x, y)) for x in range(width)] for y in range(height)]
    rows = b"".join(b"\0" + bytes.fromhex("".join(row)) for row in colors)
    header = png_chunk(b"IHDR", struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0))
    return b"\x89PNG\r\n\x1a\n" + header + png_chunk(b"IDAT", zlib.compress(rows)) + png_chunk(b"IEND", b"")


def mosaic(has_palette: bool) -> bytes:
    """Returns a PNG image of 240 x 160 pixels that has 216 colors, and many thousands when it is scaled."""
    palette = [bytes(51 * (index // 6 ** channel % 6) for channel in range(3)) for index in range(216)]
    indexes = [bytes(zlib.crc32(bytes([x // 3, y // 3])) % 216 for x in range(240)) for y in range(160)]
    if not has_palette:
        return painted(240, 160, lambda x, y: palette[indexes[y][x]].hex())
    header = png_chunk(b"IHDR", struct.pack(">IIBBBBB", 240, 160, 8, 3, 0, 0, 0))
    pixels = png_chunk(b"IDAT", zlib.compress(b"".join(b"\0" + row for row in indexes)))
    return b"\x89PNG\r\n\x1a\n" + header + png_chunk(b"PLTE", b"".join(palette)) + pixels + png_chunk(b"IEND", b"")


def multipart(**files: bytes) -> Tuple[bytes, Dict[str, str]]:
    """Encodes files as multipart/form-data. Returns the body and the request headers."""
    body = b""
    for name, data in files.items():
        head = f'--cut\r\nContent-Disposition: form-data; name="{name}"; filename="{name}.png"\r\n'
        body += head.encode() + b"Content-Type: image/png\r\n\r\n" + data + b"\r\n"
    return body + b"--cut--\r\n", {"Content-Type": "multipart/form-data; boundary=cut"}


RED, BLUE_MARK = flat_png(120, 80, "ff0000"), flat_png(10, 10, "0000ff")
PLACE = b"Nowhere-on-Sea"
LOCATED = flat_png(40, 30, "ff0000", png_chunk(b"iTXt", (
    b'XML:com.adobe.xmp\0\0\0\0\0<x:xmpmeta xmlns:x="adobe:ns:meta/">'
    b'<rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#"><rdf:Description '
    b'xmlns:photoshop="http://ns.adobe.com/photoshop/1.0/" photoshop:City="' + PLACE + b'"/></rdf:RDF></x:xmpmeta>'
)))
# BT.2020 primaries with the PQ transfer function.
PQ = flat_png(64, 48, "a09070", png_chunk(b"cICP", bytes((9, 16, 0, 1))))
# 480 x 320, with faces centered at (80, 100) and (410, 130).
PEOPLE = sample("people.jpg")
STRIPES, TALL, LOGO = striped_png(320, 200), striped_png(100, 200), striped_png(20, 10)
SVG = b'<svg xmlns="http://www.w3.org/2000/svg" width="40" height="30"><script>f()</script><circle r="20"/></svg>'
FIRST, SECOND, THIRD = striped_png(20, 10), striped_png(20, 11), striped_png(20, 12)
COMPOSED, DECOMPOSED = "caf\u00e9", "cafe\u0301"
# The corners of q.png, and those of its crops to 20 x 40 pixels.
WHOLE, LEFT, RIGHT = "red green blue yellow", "red red blue blue", "green green yellow yellow"
FILES = {
    "photo.png": PHOTO,
    "photo@2x.png": png(64, 40),
    "logo.png": LOGO,
    "translucent.png": png(40, 20, alpha=True),
    "deep.png": png(40, 20, depth=16),
    "film.gif": gif(10, 4, loop=False),
    "pages.pdf": pdf((60, 80), (90, 30)),
    "drawing.svg": SVG,
    "picture.bmp": b"BM" + struct.pack("<IIIIiiHH24x", 78, 0, 54, 40, 4, 2, 1, 24) + bytes(range(24)),
    "icon.ico": struct.pack("<HHHBBBBHHII", 0, 1, 1, 20, 10, 0, 0, 1, 24, len(LOGO), 22) + LOGO,
    "flat.psd": b"8BPS" + struct.pack(">H6xHIIHH14x", 1, 3, 4, 6, 8, 3) + bytes(range(72)),
    "notes.txt": b"These words are not an image.",
    "acme/own.png": png(30, 20),
    "shop/logo.png": LOGO,
    "red.png": RED,
    "blue.png": BLUE_MARK,
    "cyan.png": flat_png(10, 10, "00ffff"),
    "clear.png": flat_png(40, 40, "00000000"),
    "pq.png": PQ,
    "q.png": painted(120, 80, lambda x, y: (("red", "green"), ("blue", "yellow"))[y // 40][x // 60]),
    "bordered.png": painted(120, 80, lambda x, y: "red" if 30 <= x < 90 and 20 <= y < 60 else "white"),
    "speck.png": painted(120, 80, lambda x, y: "red" if 30 <= x < 90 and 20 <= y < 60 or x == y == 9 else "white"),
    "dull.png": painted(120, 80, lambda x, y: "a07060" if x < 60 else "607090"),
    "palette.png": mosaic(has_palette=True),
    "mosaic.png": mosaic(has_palette=False),
    **{name: sample(name) for name in ("people.jpg", "gain-map.jpg", "colors.mp4", "colors.webm")},
}

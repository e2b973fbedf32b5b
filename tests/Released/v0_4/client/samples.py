"""The images that the client sends. Those in samples/ were generated for this fixture."""
from __future__ import annotations

import os
import struct
import zlib

from harness.images import png_chunk
from v0_4 import RELEASE_DIRECTORY


def sample(name: str) -> bytes:
    with open(os.path.join(RELEASE_DIRECTORY, "samples", name), "rb") as file:
        return file.read()


def flat_png(width: int, height: int, color: str, chunks: bytes = b"") -> bytes:
    """Returns a PNG image of one color, given as RRGGBB or RRGGBBAA. The chunks precede the pixels."""
    header = struct.pack(">IIBBBBB", width, height, 8, 2 if len(color) == 6 else 6, 0, 0, 0)
    pixels = png_chunk(b"IDAT", zlib.compress((b"\0" + bytes.fromhex(color) * width) * height))
    return b"\x89PNG\r\n\x1a\n" + png_chunk(b"IHDR", header) + chunks + pixels + png_chunk(b"IEND", b"")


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

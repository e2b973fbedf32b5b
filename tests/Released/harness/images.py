"""Generates small test images and reads image dimensions."""
from __future__ import annotations

import struct
import zlib
from typing import Optional, Tuple

Size = Optional[Tuple[int, int]]

MAGIC = {
    "jpeg": (b"\xff\xd8",),
    "png": (b"\x89PNG",),
    "webp": (b"RIFF",),
    "gif": (b"GIF8",),
    "avif": (b"\0\0\0",),
    "tiff": (b"II", b"MM"),
}


def png_chunk(kind: bytes, data: bytes) -> bytes:
    return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))


def png(width: int, height: int, shift: int = 0, alpha: bool = False, depth: int = 8) -> bytes:
    """Creates a PNG with gradients and a pattern. A different shift gives a different image of the same size."""
    rows = bytearray()
    for y in range(height):
        rows.append(0)
        for x in range(width):
            pixel = ((x * 255 // width + shift) % 256, y * 255 // height, (x ^ y) & 255, 128)
            for sample in pixel[: 4 if alpha else 3]:
                rows += bytes((sample, x & 255))[: depth // 8]
    header = struct.pack(">IIBBBBB", width, height, depth, 6 if alpha else 2, 0, 0, 0)
    chunks = (png_chunk(b"IHDR", header), png_chunk(b"IDAT", zlib.compress(bytes(rows))), png_chunk(b"IEND", b""))
    return b"\x89PNG\r\n\x1a\n" + b"".join(chunks)


def striped_png(width: int, height: int, level: int = 9) -> bytes:
    """Returns a PNG image of colored stripes. Level 0 leaves it uncompressed."""
    row = b"\0" + b"".join(bytes((x * 255 // width, (x // 8 % 2) * 200, height % 256)) for x in range(width))
    header = png_chunk(b"IHDR", struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0))
    pixels = png_chunk(b"IDAT", zlib.compress(row * height, level))
    return b"\x89PNG\r\n\x1a\n" + header + pixels + png_chunk(b"IEND", b"")


def gif(side: int, frames: int, loop: bool = True) -> bytes:
    """Creates a square animation. The LZW dictionary is cleared before it can grow, so each code is one byte."""
    out = b"GIF89a" + struct.pack("<HHBBB", side, side, 0xF6, 0, 0)
    out += bytes(value for i in range(128) for value in (i * 2, 255 - i * 2, 90))
    if loop:
        out += b"!\xff\x0bNETSCAPE2.0\x03\x01\0\0\0"
    for frame in range(frames):
        out += b"!\xf9\x04\0\x0a\0\0\0" + b"," + struct.pack("<HHHHB", 0, 0, side, side, 0) + b"\x07"
        codes = bytearray()
        for start in range(0, side * side, 100):
            codes.append(128)
            codes += bytes((i + frame * 40) % 128 for i in range(start, min(start + 100, side * side)))
        codes.append(129)
        for start in range(0, len(codes), 255):
            block = codes[start : start + 255]
            out += bytes([len(block)]) + bytes(block)
        out += b"\0"
    return out + b";"


def image_size(image: bytes) -> Size:
    """Returns the width and height of a PNG, GIF, WebP or JPEG, or None for other content."""
    if image[:4] == b"\x89PNG":
        width, height = struct.unpack(">II", image[16:24])
        return width, height
    if image[:3] == b"GIF":
        width, height = struct.unpack("<HH", image[6:10])
        return width, height
    if image[8:16] == b"WEBPVP8 ":
        width, height = struct.unpack("<HH", image[26:30])
        return width & 0x3FFF, height & 0x3FFF
    if image[8:16] == b"WEBPVP8L":
        bits = int.from_bytes(image[21:25], "little")
        return (bits & 0x3FFF) + 1, (bits >> 14 & 0x3FFF) + 1
    if image[8:16] == b"WEBPVP8X":
        return int.from_bytes(image[24:27], "little") + 1, int.from_bytes(image[27:30], "little") + 1
    offset = 2
    while image[:2] == b"\xff\xd8" and offset < len(image):
        marker, length = struct.unpack_from(">BH", image, offset + 1)
        if marker in (0xC0, 0xC1, 0xC2):
            height, width = struct.unpack_from(">HH", image, offset + 5)
            return width, height
        offset += 2 + length
    return None


PHOTO = png(320, 200)

"""Reads the colors of PNG results."""
from __future__ import annotations

import struct
import zlib
from typing import Dict, Mapping, Tuple

from harness.checks import check_match
from harness.images import Size
from harness.web import Response

PNG = (200, "image/png")
COLORS = {"red": "ff0000", "green": "00ff00", "blue": "0000ff", "cyan": "00ffff", "yellow": "ffff00", "white": "ffffff"}


def read_pixel(image: bytes, x: int, y: int) -> bytes:
    """Returns the red, green, blue and alpha of a pixel in a PNG image of up to 8 bits that is not interlaced."""
    chunks: Dict[bytes, bytes] = {}
    at = 8
    while at < len(image):
        length, kind = struct.unpack_from(">I4s", image, at)
        chunks[kind] = chunks.get(kind, b"") + image[at + 8:at + 8 + length]
        at += 12 + length
    width, _, depth, color_type = struct.unpack_from(">IIBB", chunks[b"IHDR"])
    channels = {0: 1, 2: 3, 3: 1, 4: 2, 6: 4}[color_type]
    data, stride = zlib.decompress(chunks[b"IDAT"]), (width * channels * depth + 7) // 8
    row = bytearray(stride)
    for start in range(0, (y + 1) * (stride + 1), stride + 1):
        above, row = row, bytearray(data[start + 1:start + 1 + stride])
        for index in range(stride):
            left, corner = (row[index - channels], above[index - channels]) if index >= channels else (0, 0)
            estimate = left + above[index] - corner
            paeth = min((left, above[index], corner), key=lambda value: abs(estimate - value))
            row[index] = (row[index] + (0, left, above[index], (left + above[index]) // 2, paeth)[data[start]]) & 255
    if channels > 2:
        return (bytes(row[x * channels:(x + 1) * channels]) + b"\xff")[:4]
    if channels == 2:
        return bytes([row[2 * x]] * 3 + [row[2 * x + 1]])
    value = row[x * depth // 8] >> (8 - depth - x * depth % 8) & (1 << depth) - 1
    if color_type == 0:
        return bytes([value * 255 // ((1 << depth) - 1)] * 3 + [255])
    return chunks[b"PLTE"][3 * value:3 * value + 3] + (chunks.get(b"tRNS", b"")[value:value + 1] or b"\xff")


def color_at(response: Response, x: int, y: int) -> str:
    """Returns the name of the color that is within 40 levels of a pixel, or else its hexadecimal digits."""
    if response.outcome != PNG:
        return repr(response)
    pixel = read_pixel(response.body, x, y)
    if pixel[3] < 10:
        return "transparent"
    for name, color in COLORS.items():
        if all(abs(found - expected) <= 40 for found, expected in zip(pixel, bytes.fromhex(color + "ff"))):
            return name
    return pixel.hex()


def check_image(label: str, response: Response, size: Size, colors: Mapping[Tuple[int, int], str]) -> None:
    found = {point: color_at(response, *point) for point in colors} if response.size == size else {}
    check_match(label, (response.outcome, response.size, found), (PNG, size, dict(colors)))


def describe_png(response: Response) -> object:
    """Returns the size of a PNG result, whether it has a palette, and the colors near its corners, row by row."""
    if response.outcome != PNG or response.size is None:
        return repr(response)
    width, height = response.size
    corners = " ".join(color_at(response, x, y) for y in (2, height - 3) for x in (2, width - 3))
    return {"size": [width, height], "palette": response.body[25] == 3, "corners": corners}

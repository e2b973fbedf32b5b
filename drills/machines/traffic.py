#!/usr/bin/env python3
"""Checks that the traffic between the machines of drills/machines/run is encrypted, and shows no secret and no photo.

traffic.py CAPTURE SECRETS PHOTO

CAPTURE is a pcap file of Ethernet frames. Each long word in the file SECRETS counts as a secret.
"""
import collections
import dataclasses
import pathlib
import re
import struct
import sys
from collections.abc import Iterator

CLIENT_PORT = 8080
# Erlang's port mapper, the ledger and the health checks use no TLS.
PLAIN_PORTS = {4369, 8000, 9100, 9200, 9400}
STREAM_PORTS = range(6000, 6501)
TLS_PORTS = {5432, 5671, STREAM_PORTS.start, 9000, 9300, 25672}
# PostgreSQL's clients ask for encryption in 8 bytes before the handshake.
TLS_START = re.compile(rb"(\x00\x00\x00\x08\x04\xd2\x16[/0])*(\x16\x03|\Z)")
SYN, ACK = 0x02, 0x10
SAMPLE_BYTES = 32


@dataclasses.dataclass
class Connection:
    port: int
    request: bytearray = dataclasses.field(default_factory=bytearray)
    response: bytearray = dataclasses.field(default_factory=bytearray)

    def find(self, values: dict[bytes, str]) -> set[str]:
        """Returns the kinds of the values that occur in either direction."""
        return {kind for value, kind in values.items() if value in self.request or value in self.response}


def read_packets(path: str) -> Iterator[bytes]:
    with open(path, "rb") as capture:
        capture.read(24)
        while len(header := capture.read(16)) == 16:
            yield capture.read(struct.unpack("=4I", header)[2])[14:]


def read_connections(path: str) -> list[Connection]:
    """Joins the payloads in the order of their capture, because the virtual network neither drops nor reorders."""
    connections: list[Connection] = []
    directions: dict[tuple[bytes, bytes], bytearray] = {}
    for packet in read_packets(path):
        segment = packet[(packet[0] & 15) * 4:]
        source, target = packet[12:16] + segment[:2], packet[16:20] + segment[2:4]
        if segment[13] & (SYN | ACK) == SYN:
            port = int.from_bytes(segment[2:4], "big")
            connection = Connection(STREAM_PORTS.start if port in STREAM_PORTS else port)
            connections.append(connection)
            directions[source, target], directions[target, source] = connection.request, connection.response
        directions[source, target] += segment[(segment[12] >> 4) * 4:]
    return [connection for connection in connections if connection.request or connection.response]


def find_faults(connections: list[Connection], values: dict[bytes, str]) -> Iterator[str]:
    ports = {connection.port for connection in connections}
    yield from (f"no connection to port {port} was captured" for port in sorted(TLS_PORTS - ports))

    # The clients' own requests are unencrypted, which shows that the search works.
    found = {kind for each in connections if each.port == CLIENT_PORT for kind in each.find(values)}
    yield from (f"the search does not find {kind} at port {CLIENT_PORT}" for kind in set(values.values()) - found)
    for each in connections:
        if each.port == CLIENT_PORT:
            continue
        if each.port not in PLAIN_PORTS and not TLS_START.match(each.request):
            yield f"a connection to port {each.port} has no TLS"
        yield from (f"a connection to port {each.port} shows {kind}" for kind in each.find(values))


def main() -> None:
    capture, secrets, photo = sys.argv[1:]
    values = dict.fromkeys(re.findall(rb"[\w-]{32,}", pathlib.Path(secrets).read_bytes()), "a secret")
    print(f"searching for {len(values)} secrets and the photo")
    image = pathlib.Path(photo).read_bytes()
    values |= {image[start:start + SAMPLE_BYTES]: "the photo" for start in (len(image) // 4, len(image) // 2)}
    connections = read_connections(capture)
    for port, count in sorted(collections.Counter(each.port for each in connections).items()):
        size = sum(len(each.request) + len(each.response) for each in connections if each.port == port)
        print(f"port {port}: {count} connections, {size} bytes")
    if faults := sorted(set(find_faults(connections, values))):
        sys.exit("\n".join(faults))


if __name__ == "__main__":
    main()

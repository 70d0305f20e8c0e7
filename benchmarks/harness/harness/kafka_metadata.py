"""Asks one node for Kafka's metadata. A client library would add its back-off to the timings."""

from __future__ import annotations

import socket
import struct
from collections import Counter
from io import BytesIO
from typing import NamedTuple

TIMEOUT_S = 5
# Metadata version 4, without a client id, for all topics, and without creating any.
REQUEST = struct.pack(">hhihi?", 3, 4, 0, -1, -1, False)


class Partition(NamedTuple):
    topic: str
    leader: int
    in_sync: tuple[int, ...]


class Metadata(NamedTuple):
    brokers: tuple[int, ...]
    partitions: tuple[Partition, ...]

    def has_leaders(self) -> bool:
        return bool(self.partitions) and all(p.leader in self.brokers for p in self.partitions)

    def is_in_sync(self, nodes: int) -> bool:
        return self.has_leaders() and all(len(p.in_sync) == nodes for p in self.partitions)

    def is_balanced(self, topic: str, nodes: int) -> bool:
        """True if every node leads the same number of the topic's partitions."""
        led = Counter(p.leader for p in self.partitions if p.topic == topic)
        return self.is_in_sync(nodes) and len(led) == nodes and len(set(led.values())) == 1


def fetch(address: str) -> Metadata | None:
    """Returns None if the node does not respond."""
    host, port = address.split(":")
    try:
        with socket.create_connection((host, int(port)), TIMEOUT_S) as connection:
            connection.sendall(struct.pack(">i", len(REQUEST)) + REQUEST)
            with connection.makefile("rb") as stream:
                (length,) = struct.unpack(">i", stream.read(4))
                return parse(stream.read(length))
    except (OSError, struct.error):
        return None


def parse(response: bytes) -> Metadata:
    stream = BytesIO(response)

    def number(code: str = "i") -> int:
        return int(struct.unpack(f">{code}", stream.read(struct.calcsize(code)))[0])

    def text() -> str:
        return stream.read(max(0, number("h"))).decode()

    def numbers() -> tuple[int, ...]:
        return tuple(number() for _ in range(number()))

    _correlation_id, _throttle_millis = number(), number()
    brokers = []
    for _ in range(number()):
        broker, _host, _port, _rack = number(), text(), number(), text()
        brokers.append(broker)
    _cluster_id, _controller = text(), number()
    partitions = []
    for _ in range(number()):
        _error, topic, _internal = number("h"), text(), number("b")
        for _ in range(number()):
            _error, _index, leader, _replicas = number("h"), number(), number(), numbers()
            partitions.append(Partition(topic, leader, numbers()))
    return Metadata(tuple(brokers), tuple(partitions))

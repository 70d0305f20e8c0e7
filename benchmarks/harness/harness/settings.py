"""The versions, flags and directories that all benchmarks use."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path

KAFKA_VERSION = "4.4.0"
CLIENT_FLAGS = ("-Xms512m", "-Xmx512m", "-XX:+UseG1GC")
"""Both clients' JVMs: the heap that Kafka's own performance tools have."""

SYSTEMS = ("kafka", "funes")
MIB = 1 << 20


@dataclass(frozen=True)
class Places:
    """Where things are; none of it changes what is measured."""

    root: Path  # of the checkout
    work: Path  # data, logs and pid files of a run
    cache: Path  # Kafka's jars and the compiled load
    funes: Path
    java_home: Path
    port_base: int

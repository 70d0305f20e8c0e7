"""What a run of the comparison may be told, as one value."""

from __future__ import annotations

from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

KAFKA_VERSION = "4.3.1"
CLIENT_FLAGS = ("-Xms512m", "-Xmx512m", "-XX:+UseG1GC")
"""Both clients' JVMs: the heap that Kafka's own performance tools have."""

SYSTEMS = ("kafka", "funes")
FUNES_CLIENTS = ("both", "kafka", "own")
MIB = 1 << 20


@dataclass(frozen=True)
class Settings:
    """Everything that changes what is measured. Two runs with different settings never share a table."""

    scenarios: tuple[str, ...]
    pairs: int
    seconds: float
    warm_up: float
    client_warm_up: float
    consume_mib: int
    kafka_heap: str
    funes_heap: str
    funes_client: str = "both"
    keep_clusters: bool = False

    def funes_client_in(self, pair: int) -> str:
        """On kept nodes, the own client comes last: it would leave Funes warmer than Kafka for later pairs."""
        early = self.keep_clusters and self.funes_client == "both" and pair < self.pairs
        return "kafka" if early else self.funes_client

    def as_json(self) -> dict[str, Any]:
        return {**asdict(self), "scenarios": list(self.scenarios)}

    def as_options(self) -> str:
        """What makes compare measure the same again."""
        values = {
            name: f"{value:g}" if isinstance(value, float) else value
            for name, value in {**asdict(self), "scenarios": ",".join(self.scenarios)}.items()
        }
        keep = " --keep-clusters" if values.pop("keep_clusters") else ""
        return " ".join(f"--{name.replace('_', '-')} {value}" for name, value in values.items()) + keep


@dataclass(frozen=True)
class Places:
    """Where things are; none of it changes what is measured."""

    root: Path  # of the checkout
    work: Path  # data, logs and pid files of a run
    cache: Path  # Kafka's jars and the compiled load
    funes: Path
    java_home: Path
    kafka_java_home: Path
    events: Path | None
    port_base: int

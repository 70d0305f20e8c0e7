"""The loads of the comparison with Kafka, and the rows that they have in its table."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from .side_by_side import NODES, PARTITIONS, row


class Traffic(NamedTuple):
    """See Load.Traffic in benchmarks/shared-load."""

    producers: int
    record_bytes: int
    batch_bytes: int = 0
    keyed: bool = False
    records_per_second: int = 0
    compression: str = "none"


THROUGHPUT = {"mib_per_s": "MiB/s"}


class Load(NamedTuple):
    """`figures` maps the client's names of figures to their labels.

    `seconds_min` lengthens the measurement of a load that needs it.
    """

    title: str
    traffic: Traffic
    figures: Mapping[str, str] = THROUGHPUT
    neighbor: str = "NONE"
    partitions: int = PARTITIONS
    nodes: int = NODES
    kafka_fsyncs: bool = False
    kind: str = "STREAM"
    client_settings: Sequence[tuple[str, str]] = ()
    seconds_min: int = 0

    def runs_on(self, system: str) -> bool:
        return self.neighbor != "QUEUE" or system == "funes"


BULK = Traffic(1, 1024, 256 << 10)
EVENTS = 0
SMALL_LATENCY = {f"neighbor_ack_{p}": f"its {p}, ms" for p in ("p50", "p99")}
EVERYDAY = {
    "ack_p50": "p50, ms",
    "ack_p99": "p99, ms",
    "end_to_end_p50": "end to end p50, ms",
    "node_cores": "cores of all nodes",
}
PER_SECOND = {"per_s": "per second"}


def _loop(title: str, kind: str, clients: int, record_bytes: int = 200) -> Load:
    return Load(title, Traffic(clients, record_bytes), PER_SECOND, kind=kind)


def _without_backoff(load: Load) -> Load:
    """The client waits for its backoff when Kafka is still completing the previous transaction."""
    title = f"{load.title}, `retry.backoff.ms=1`"
    return load._replace(title=title, client_settings=(("retry.backoff.ms", "1"),))


TRANSACTION = _loop("Transactions, one producer", "TRANSACTION", 1)
TRANSACTIONS = _loop("Transactions, 8 producers", "TRANSACTION", 8)
APPLICATION_LOADS = {
    "send": _loop("One sender that waits for each record", "SEND", 1),
    "send-32": _loop("32 such senders", "SEND", 32),
    "keyed-300": Load(
        "Keyed records to 300 partitions",
        Traffic(2, 1000, keyed=True),
        {"records_per_s": "per second"},
        partitions=300,
    ),
    "commit": _loop("`commitSync`, 8 consumers", "COMMIT", 8),
    "share": _loop("A share group of four", "SHARE", 4, record_bytes=100),
    "transaction": TRANSACTION,
    "transaction-no-backoff": _without_backoff(TRANSACTION),
    "transactions": TRANSACTIONS,
    "transactions-no-backoff": _without_backoff(TRANSACTIONS),
}
LOADS = {
    **APPLICATION_LOADS,
    # Long enough to include checkpoints, and purges of the Raft logs.
    "pauses": Load(
        "10 MiB/s for three minutes",
        Traffic(4, 1024, keyed=True, records_per_second=10_000),
        {"ack_p50": "p50, ms", "ack_p99": "p99, ms", "ack_p999": "p99.9, ms", "ack_max": "max, ms"},
        seconds_min=180,
    ),
    "small": Load("Bulk beside a small producer", BULK, THROUGHPUT | SMALL_LATENCY, "SMALL"),
    "100b": Load("100 B records", Traffic(1, 100, 64 << 10)),
    "json": Load("Compressed JSON", Traffic(1, EVENTS, 64 << 10, compression="lz4")),
    "everyday": Load(
        "500 records/s", Traffic(5, 200, keyed=True, records_per_second=500), EVERYDAY
    ),
    "one-partition": Load("Bulk, one partition", BULK, partitions=1),
    "one-node": Load("Bulk, one node", BULK, nodes=1),
    "bulk": Load("Bulk alone", BULK),
    "fsync": Load("Bulk, Kafka with `flush.messages=1`", BULK, kafka_fsyncs=True),
    "many-partitions": Load("Bulk, 1,000 partitions", BULK, partitions=1_000),
    "keyed": Load("20 keyed producers", Traffic(20, 1024, keyed=True)),
    "replay": Load(
        "Bulk beside a replay", BULK, THROUGHPUT | {"neighbor_mib_per_s": "its MiB/s"}, "REPLAY"
    ),
    "queue": Load(
        "Bulk beside a work queue",
        BULK,
        THROUGHPUT | {"neighbor_records_per_s": "its messages/s"},
        "QUEUE",
    ),
}
DEFAULT_LOADS = ["small", "100b", "json", "everyday", "one-partition", "one-node"]
SETS = {"applications": list(APPLICATION_LOADS)}


def loads_named(names: Sequence[str]) -> list[Load]:
    """A name is that of a load or of a set. Each load is measured once."""
    return [LOADS[n] for n in dict.fromkeys(n for name in names for n in SETS.get(name, [name]))]


def rows_of(load: Load, runs: Sequence[Sequence[Mapping[str, float]]]) -> list[list[str]]:
    """`runs` has the figures of each system, in the order of the pairs."""
    return [
        row(f"{load.title}: {label}", [[figures[name] for figures in system] for system in runs])
        for name, label in load.figures.items()
    ]

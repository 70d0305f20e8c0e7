"""Which figures stand against which, and what must be reached."""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum

from .costs import NAMES


class Better(Enum):
    MORE = "more"
    LESS = "less"


@dataclass(frozen=True)
class Goal:
    """A bound on the ratio to what is compared with, or on the figure itself."""

    ratio: float | None = None
    value: float | None = None

    def reached(self, ratio: float | None, value: float, better: Better) -> bool:
        pairs = ((self.ratio, ratio), (self.value, value))
        return all(bound is None or _holds(actual, bound, better) for bound, actual in pairs)

    def text(self, better: Better, unit: str) -> str:
        sign = "≥" if better is Better.MORE else "≤"
        parts = []
        if self.ratio is not None:
            parts.append(f"{sign} {self.ratio:g} x")
        if self.value is not None:
            parts.append(f"{sign} {self.value:g} {unit}")
        return ", ".join(parts)


def _holds(actual: float | None, bound: float, better: Better) -> bool:
    if actual is None:
        return False
    return actual >= bound if better is Better.MORE else actual <= bound


@dataclass(frozen=True)
class Comparison:
    """A line of the table: a figure of Funes against the same of Kafka, or against another load of Funes."""

    scenario: str
    what: str
    unit: str
    load: str
    figure: str
    better: Better
    must: Goal | None = None
    aim: Goal | None = None
    kafka_load: str | None = None  # the same one, unless said
    own_load: str | None = None  # instead of Kafka
    target: Goal | None = None  # with the Kafka client against both


def _throughput(scenario: str, what: str, load: str, **more) -> Comparison:
    return Comparison(scenario, what, "MiB/s", load, "mib_per_s", Better.MORE, **more)


def _latency(scenario: str, what: str, load: str, percentile: str, **more) -> Comparison:
    return Comparison(
        scenario, f"{what}, {percentile}", "ms", load, f"latency_ms.{percentile}", Better.LESS, **more
    )


def _not_above(load: str, scenario: str, what: str, **more) -> tuple[Comparison, ...]:
    goals = {"must": Goal(1.0), "aim": Goal(0.5)}
    return tuple(_latency(scenario, what, load, percentile, **goals, **more) for percentile in ("p50", "p99"))


def _costs(load: str, what: str) -> tuple[Comparison, ...]:
    return tuple(
        Comparison("P10", f"{name}, {what}", "per 1,000 records", load, f"per_thousand.{key}", Better.LESS)
        for key, name in NAMES.items()
    )


COMPARISONS: tuple[Comparison, ...] = (
    _throughput(
        "P1", "Produce 1 KiB records, 6 partitions", "produce", must=Goal(1.0), aim=Goal(1.2), target=Goal(1.2)
    ),
    _throughput(
        "P1",
        "The same, Kafka with `flush.messages=1`",
        "produce",
        must=Goal(2.2),
        kafka_load="produce-synced",
    ),
    _throughput("P2", "Produce JSON events, default settings", "events", must=Goal(3.0), aim=Goal(5.0)),
    _throughput("P3", "Produce 100 B records", "produce-100b", must=Goal(1.0), aim=Goal(1.3), target=Goal(1.0)),
    _throughput("P3", "Produce 10 KiB records", "produce-10k", must=Goal(1.0), aim=Goal(1.3)),
    _throughput("P4", "Produce, 1 partition", "one-partition", must=Goal(1.0), aim=Goal(1.3)),
    _throughput(
        "P4",
        "Produce, 1 partition, default settings",
        "one-partition-default",
        must=Goal(4.0),
        aim=Goal(6.0),
    ),
    *_not_above("latency-1000", "P5", "Produce latency at 1,000 records/s", target=Goal(1.0)),
    *_not_above("latency-10000", "P5", "Produce latency at 10,000 records/s", target=Goal(1.0)),
    _throughput("P6", "Consume, 6 partitions", "consume-6", must=Goal(0.8), aim=Goal(1.0), target=Goal(1.0)),
    _throughput("P6", "Consume, 1 partition", "consume-1", must=Goal(0.8), aim=Goal(1.0)),
    Comparison(
        "P6",
        "Node CPU while consuming 6 partitions",
        "s/GB",
        "consume-6",
        "cpu.nodes_s_per_gb",
        Better.LESS,
        target=Goal(1.0),
    ),
    *_not_above("e2e-1000", "P7", "End-to-end latency at 1,000 records/s"),
    _latency("P7", "End-to-end latency, one record at a time", "e2e-one", "mean", must=Goal(value=3.0), aim=Goal(0.5)),
    _throughput("P8", "Produce, 1 partition", "one-partition"),
    _throughput("P8", "Produce, 10 partitions", "partitions-10"),
    _throughput("P8", "Produce, 100 partitions", "partitions-100"),
    _throughput("P8", "Produce, 1,000 partitions", "partitions-1000", must=Goal(4.0), target=Goal(1.5)),
    _throughput(
        "P8",
        "Produce to 1,000 partitions, relative to 10",
        "partitions-1000",
        must=Goal(0.9),
        aim=Goal(1.0),
        own_load="partitions-10",
    ),
    Comparison(
        "P9",
        "10,000 partitions: creation",
        "s",
        "partitions-10000",
        "created_s",
        Better.LESS,
        must=Goal(value=60),
    ),
    Comparison(
        "P9",
        "10,000 partitions: resident memory",
        "MiB",
        "partitions-10000",
        "rss_mib",
        Better.LESS,
        must=Goal(value=1536),
    ),
    Comparison(
        "P9",
        "Produce to 10,000 partitions, relative to 10",
        "ratio",
        "partitions-10000",
        "throughput_share",
        Better.MORE,
        must=Goal(value=0.75),
        aim=Goal(value=1.0),
    ),
    Comparison(
        "P9", "10,000 partitions: node restart", "s", "partitions-10000", "restart_s", Better.LESS, must=Goal(value=30)
    ),
    Comparison(
        "P10",
        "Node CPU while producing",
        "s/GB",
        "produce",
        "cpu.nodes_s_per_gb",
        Better.LESS,
        must=Goal(1.2),
        aim=Goal(1.0),
    ),
    Comparison(
        "P10",
        "The same, Kafka with `flush.messages=1`",
        "s/GB",
        "produce",
        "cpu.nodes_s_per_gb",
        Better.LESS,
        kafka_load="produce-synced",
    ),
    Comparison("P10", "Share of that CPU spent on JIT compilation", "%", "produce", "compiling_percent", Better.LESS),
    *_costs("produce", "producing 1 KiB records"),
    *_costs("produce-100b", "producing 100 B records"),
    *_costs("latency-10000", "at 10,000 records/s"),
    Comparison("P11", "Resident memory of the largest node", "MiB", "memory", "rss_mib", Better.LESS),
    Comparison("P11", "Anonymous memory of that node", "MiB", "memory", "rss_anon_mib", Better.LESS),
    Comparison("P11", "Mapped files of that node (page cache)", "MiB", "memory", "rss_file_mib", Better.LESS),
    Comparison(
        "P12",
        "Node start until the first acknowledged record",
        "s",
        "start",
        "start_s",
        Better.LESS,
        must=Goal(1.0),
        aim=Goal(value=2.0),
    ),
    Comparison(
        "P12",
        "Longest gap in acknowledgements after `kill -9` of the leader",
        "s",
        "leader-loss",
        "longest_gap_s",
        Better.LESS,
        must=Goal(value=3.0),
        aim=Goal(value=2.0),
    ),
    _throughput(
        "P13", "Produce during the first 30 s after a cluster starts", "first-30s", must=Goal(2.0), aim=Goal(4.0)
    ),
    _throughput("RF1", "One node: produce 1 KiB records", "rf1-produce"),
    _latency("RF1", "One node: produce latency at 1,000 records/s", "rf1-latency", "p50"),
    _latency("RF1", "One node: produce latency at 1,000 records/s", "rf1-latency", "p99"),
    _throughput("RF1", "One node: consume", "rf1-consume"),
)

"""Evaluates the records of a failover run: how long they waited, and whether any was lost."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from .cluster import Failed

NEVER = -1
NANOS_PER_SECOND = 1e9


class Record(NamedTuple):
    """A line of FailoverLoad's output. Times are nanoseconds of the monotonic clock."""

    due: int
    acknowledged: int
    received: int
    acknowledged_offset: int
    stored_offset: int
    copies: int


class Window(NamedTuple):
    """A period in nanoseconds of the monotonic clock, without its end."""

    start: int
    end: int


class Waits(NamedTuple):
    """Seconds from the time that a record was due until its acknowledgement, and its delivery."""

    producer: float
    consumer: float


def parse(lines: Iterable[str]) -> list[Record]:
    return [Record(*map(int, line.split(","))) for line in lines]


def require_intact(records: Sequence[Record]) -> None:
    """Fails unless every record was acknowledged, is stored once at that offset, and was read."""
    acknowledged = [each for each in records if each.acknowledged != NEVER]
    counts = {
        "were not acknowledged": len(records) - len(acknowledged),
        "were acknowledged and lost": sum(each.copies == 0 for each in acknowledged),
        "are stored more than once": sum(each.copies > 1 for each in acknowledged),
        "are not at their acknowledged offset": sum(
            each.copies == 1 and each.stored_offset != each.acknowledged_offset
            for each in acknowledged
        ),
        "did not reach the group": sum(each.received == NEVER for each in acknowledged),
    }
    problems = [f"{count} {what}" for what, count in counts.items() if count]
    if problems:
        raise Failed(f"of {len(records)} records, {', '.join(problems)}")


def longest(records: Sequence[Record], window: Window) -> Waits:
    """The longest waits of the records that were due in the window, however late they end."""
    due = [each for each in records if window.start <= each.due < window.end]
    if not due:
        raise Failed("no record was due during a measurement")
    return Waits(
        max(each.acknowledged - each.due for each in due) / NANOS_PER_SECOND,
        max(each.received - each.due for each in due) / NANOS_PER_SECOND,
    )

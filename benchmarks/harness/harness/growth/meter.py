"""Measures the CPU time that an operation adds to an idle cluster."""

from __future__ import annotations

import time
from collections.abc import Callable
from itertools import count
from statistics import median

ROUNDS = 3
ROUND_OPERATIONS_MAX = 40
ROUND_CPU_S = 0.5
SETTLE_SECONDS_MAX = 60
QUIET_CORES = 0.2
MEASURABLE_MS = 10
"""A cheaper call can come out negative: idling is uneven, and compiler time has 10 ms steps."""


class Meter:
    def __init__(
        self,
        cpu_s: Callable[[], float],
        now: Callable[[], float] = time.monotonic,
        sleep: Callable[[float], None] = time.sleep,
    ) -> None:
        self._cpu_s = cpu_s
        self._now = now
        self._sleep = sleep
        self._idle_cores = 0.0
        self._numbers = count()

    def idle(self, seconds: int) -> float:
        """Returns the mean number of busy cores. Later measurements subtract the lowest."""
        self.settle()
        samples = [self._cores(2) for _ in range(max(1, seconds // 2))]
        self._idle_cores = min(samples)
        return sum(samples) / len(samples)

    def settle(self) -> None:
        """Waits for work that continues in the background."""
        for _ in range(SETTLE_SECONDS_MAX // 2):
            if self._cores(2) < self._idle_cores + QUIET_CORES:
                return

    def once(self, action: Callable[[], object]) -> float:
        """Returns CPU milliseconds."""
        start, before = self._now(), self._cpu_s()
        action()
        used = self._cpu_s() - before - self._idle_cores * (self._now() - start)
        return 1_000 * used

    def once_or_each(self, action: Callable[[], object]) -> float:
        """Like `once`, but repeats an action that is too cheap to measure alone."""
        cost = self.once(action)
        return cost if cost >= MEASURABLE_MS else self.each(lambda _: action())

    def each(self, action: Callable[[int], object]) -> float:
        """Returns the CPU milliseconds of one call, in the median round after one to warm up.

        No two calls get the same number.
        """

        def round_of(calls: int) -> float:
            return self.once(lambda: [action(next(self._numbers)) for _ in range(calls)]) / calls

        round_of(1)
        calls = int(min(ROUND_OPERATIONS_MAX, 1 + 1_000 * ROUND_CPU_S / max(1, round_of(2))))
        round_of(calls)
        return median(round_of(calls) for _ in range(ROUNDS))

    def _cores(self, seconds: float) -> float:
        start, before = self._now(), self._cpu_s()
        self._sleep(seconds)
        return (self._cpu_s() - before) / (self._now() - start)

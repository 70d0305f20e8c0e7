"""What a message costs the nodes. These counts vary less than times do on a shared machine."""

from __future__ import annotations

import re
from collections.abc import Sequence
from http.client import HTTPConnection
from pathlib import Path
from typing import NamedTuple

from .processes import cpu_seconds, stat_fields

SCRAPE_TIMEOUT_S = 30
SESSION_FIELD = 3
SWITCHES = re.compile(r"^(?:non)?voluntary_ctxt_switches:\s+(\d+)$", re.MULTILINE)
METRICS = {"entries": "funes_replication_seconds_count", "fsyncs": "funes_fsync_seconds_count"}
NAMES = {
    "cpu_ms": "Node CPU, ms",
    "context_switches": "Context switches",
    "entries": "Raft entries",
    "fsyncs": "Fsyncs of all replicas",
}


class Usage(NamedTuple):
    """Totals since the nodes started. Only Funes reports the counters of METRICS."""

    cpu_s: float
    switches_by_thread: dict[str, int]
    counters: dict[str, float]


def usage(pids: Sequence[int], metrics_ports: Sequence[int]) -> Usage:
    """Includes the processes that the nodes' start scripts have started."""
    scrapes = [_scrape(port) for port in metrics_ports]
    counters = {key: total(name, scrapes) for key, name in METRICS.items() if scrapes}
    processes = _in_sessions(pids)
    switches = {thread: n for pid in processes for thread, n in _switches(pid).items()}
    return Usage(sum(map(cpu_seconds, processes)), switches, counters)


def per_thousand(before: Usage, after: Usage, messages: float) -> dict[str, float]:
    """The costs of 1,000 messages, by the keys of NAMES. Threads that have ended are missing."""
    switches = sum(
        count - before.switches_by_thread.get(thread, 0)
        for thread, count in after.switches_by_thread.items()
    )
    used = {
        "cpu_ms": 1_000 * (after.cpu_s - before.cpu_s),
        "context_switches": switches,
        **{key: count - before.counters[key] for key, count in after.counters.items()},
    }
    return {key: 1_000 * amount / messages for key, amount in used.items()}


def total(metric: str, scrapes: Sequence[str]) -> float:
    """Adds up all series of a metric, whatever their labels."""
    series = re.compile(rf"^{metric}(?:{{.*}})? (\S+)$", re.MULTILINE)
    return sum(float(value) for text in scrapes for value in series.findall(text))


def _scrape(port: int) -> str:
    connection = HTTPConnection("127.0.0.1", port, timeout=SCRAPE_TIMEOUT_S)
    try:
        connection.request("GET", "/metrics")
        response = connection.getresponse()
        if response.status != 200:
            raise OSError(f"/metrics on port {port} has the status {response.status}")
        return response.read().decode()
    finally:
        connection.close()


def _in_sessions(leaders: Sequence[int]) -> list[int]:
    pids = (int(path.name) for path in Path("/proc").glob("[0-9]*"))
    return [
        pid
        for pid in pids
        if (fields := stat_fields(pid)) and int(fields[SESSION_FIELD]) in leaders
    ]


def _switches(pid: int) -> dict[str, int]:
    counts = {}
    for status in Path(f"/proc/{pid}/task").glob("*/status"):
        try:
            counts[status.parent.name] = sum(map(int, SWITCHES.findall(status.read_text())))
        except OSError:
            continue  # The thread has ended.
    return counts

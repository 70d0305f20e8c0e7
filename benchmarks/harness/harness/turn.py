"""One turn: everything that one system goes through in one pair."""

from __future__ import annotations

import sys
import time
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from typing import Any, Iterator

from . import costs, machine
from .cluster import Cluster, Failed
from .funes import Funes
from .kafka import Kafka
from .loads import Kind, Load, Phase, by_client, kafka_client_name, selected
from .processes import jvm_flags
from .results import Results, look_up
from .runs import RUNS, records_to_read, warm_up
from .settings import Places, Settings

CLUSTERS: dict[str, type[Cluster]] = {"kafka": Kafka, "funes": Funes}
SHOWN = (
    "mib_per_s",
    "latency_ms.p50",
    "latency_ms.p99",
    "longest_gap_s",
    "start_s",
    "cpu.nodes_s_per_gb",
    "compiling_percent",
    "failed",
)

PORTS = 20  # of one cluster
SINGLE_SHARE = 3  # One node is warm in a third of the time.
LATER_SHARE = 5  # The first load for latency has warmed up the nodes for the others.
SECOND_CLIENT_SHARE = 4  # The first client has warmed up everything but the listener.

# For the estimate only.
OVERHEAD_S = 8  # of a client: its JVM, its topic, waiting for the disk
START_S = 10  # of a cluster
ONCE_S = 90
FILL_MIB_PER_S = 40


class KeptClusters(ExitStack):
    """One cluster of each system for all pairs, so that it warms up only once. It idles during the other's turn."""

    def __init__(self) -> None:
        super().__init__()
        self._clusters: dict[str, Cluster] = {}
        self.warm: set[tuple[str, bool]] = set()  # system, and Load.kafka_client

    def of(self, system: str, places: Places, settings: Settings) -> Cluster:
        if system not in self._clusters:
            own_ports = replace(places, port_base=places.port_base + PORTS * len(self._clusters))
            self._clusters[system] = self.enter_context(CLUSTERS[system](own_ports, settings, 3))
        return self._clusters[system]


class Turn:
    """Measures what is not in the results yet, phase by phase; each phase on its own fresh cluster."""

    def __init__(
        self,
        places: Places,
        settings: Settings,
        results: Results,
        system: str,
        pair: int,
        kept: KeptClusters | None = None,
    ) -> None:
        self._kept = kept
        self._places = places
        self._settings = settings
        self._results = results
        self._system = system
        self._pair = pair
        self._memory: list[dict[str, int]] = []

    def run(self) -> None:
        self._try(1, Phase.SINGLE_COLD, Phase.SINGLE)
        self._try(3, Phase.COLD, Phase.WARM, Phase.LATENCY)
        self._try(3, Phase.ONCE)

    def _try(self, nodes: int, *phases: Phase) -> None:
        """What cannot be measured now is left out; --resume tries it again."""
        try:
            self._phases(nodes, *phases)
        except Failed as e:
            self._say(f"FAILED: {e}")

    def _pending(self, loads: list[Load]) -> list[Load]:
        return [load for load in loads if not self._results.has(self._pair, self._system, load.name)]

    def _phases(self, nodes: int, *phases: Phase) -> None:
        loads = [
            load for load in selected(self._settings.scenarios, self._system, self._pair) if load.phase in phases
        ]
        cold = self._pending([load for load in loads if not load.warm])
        clients = [
            pending
            for warm in by_client(loads, self._system, self._settings.funes_client_in(self._pair))
            if (pending := self._pending(warm))
        ]
        if not cold and not clients:
            return
        with self._cluster(nodes) as cluster:
            self._add_flags(cluster)
            for load in cold:
                self._measure(cluster, load, self._settings)
            warmed = self._kept.warm if self._kept else set()
            for warm, of_client in _with_settings(clients, self._settings):
                client = (self._system, warm[0].kafka_client)
                fresh = client not in warmed
                if fresh:
                    self._warm_up(cluster, of_client.warm_up, warm[0].kafka_client)
                    warmed.add(client)
                for load, settings in _with_warm_ups(warm, of_client, fresh):
                    self._measure(cluster, load, settings)
                if nodes == 3:
                    self._add_memory(kafka_client_name("memory") if warm[0].kafka_client else "memory")
        machine.settle()

    @contextmanager
    def _cluster(self, nodes: int) -> Iterator[Cluster]:
        if self._kept is None:
            with CLUSTERS[self._system](self._places, self._settings, nodes) as cluster:
                yield cluster
        else:
            cluster = self._kept.of(self._system, self._places, self._settings)
            yield cluster
            cluster.await_deleted()  # The other system must not pay for it.

    def _warm_up(self, cluster: Cluster, seconds: float, kafka_client: bool) -> None:
        started = time.monotonic()
        try:
            cluster.revive()
            rates = warm_up(cluster, seconds / (1 if cluster.size > 1 else SINGLE_SHARE), kafka_client)
        except Failed as e:
            raise Failed(f"warm-up: {e}") from e
        machine.settle()
        shown = f"; MiB/s, step by step: {', '.join(f'{rate:.0f}' for rate in rates)}" if rates else ""
        self._say(f"warmed up for {time.monotonic() - started:.0f} s{shown}")

    def _measure(self, cluster: Cluster, load: Load, settings: Settings) -> None:
        outcome: dict[str, Any] = {"at": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}
        try:
            if cluster.revive():
                outcome["revived"] = True
            cluster.await_deleted()
            if load.kind is Kind.CONSUME:
                # Only now: what was written minutes ago may have left the page cache.
                cluster.fill(load, records_to_read(load, settings))
                machine.settle()
            if load.measures_latency and not machine.settle_disk(self._places.work):
                outcome["disk_uneven"] = True
            used = cluster.usage() if load.kind is Kind.PRODUCE else None
            watch = machine.Watch(cluster.cpu_s)
            before = cluster.node_times()
            outcome["result"] = RUNS[load.kind](cluster, load, settings)
            if not load.kind.ends_nodes:
                outcome["result"]["compiling_percent"] = _compiling_percent(before, cluster.node_times())
            outcome["watch"] = watch.result()
            if used and (records := outcome["result"].get("records_with_warm_up")):
                outcome["result"]["per_thousand"] = costs.per_thousand(used, cluster.usage(), records)
        except Failed as e:
            outcome["error"] = str(e)
        outcome["memory"] = cluster.memory()
        if load.phase in (Phase.WARM, Phase.LATENCY):
            self._memory += outcome["memory"]
        self._results.add(self._pair, self._system, load.name, outcome)
        self._say(_line(load, outcome))
        machine.settle()

    def _add_memory(self, name: str) -> None:
        """The most that any node was seen with after any of the warm loads."""
        if self._memory:
            largest = max(self._memory, key=lambda memory: memory["rss_mib"])
            self._results.add(self._pair, self._system, name, {"result": largest})
            self._memory = []

    def _add_flags(self, cluster: Cluster) -> None:
        """The command line of a node, where a reader would look for an unfair setting."""
        if not self._results.has(self._pair, self._system, "flags"):
            flags = " ".join(jvm_flags(cluster.pids()[0]))
            for folder in (self._places.work, self._places.root):
                flags = flags.replace(f"{folder}/", "")
            self._results.add(self._pair, self._system, "flags", {"result": {"flags": flags}})

    def _say(self, text: str) -> None:
        print(
            f"{time.strftime('%H:%M:%S')} pair {self._pair} {self._system:5} {text}",
            file=sys.stderr,
            flush=True,
        )


def _compiling_percent(before: tuple[float, float], after: tuple[float, float]) -> float | None:
    """How far from warm the nodes were: the share of their CPU that went into compiling Java."""
    used, compiling = after[0] - before[0], after[1] - before[1]
    return round(100 * max(0.0, compiling) / used, 1) if used > 0 else None


def _with_settings(clients: list[list[Load]], settings: Settings) -> Iterator[tuple[list[Load], Settings]]:
    """The first client of a cluster has the full warm-up, in both systems."""
    for index, loads in enumerate(clients):
        yield loads, replace(settings, warm_up=settings.warm_up / SECOND_CLIENT_SHARE) if index else settings


def _with_warm_ups(loads: list[Load], settings: Settings, fresh: bool) -> Iterator[tuple[Load, Settings]]:
    """Small batches run other code than full load, in nodes and client: the client that counts warms both up."""
    seconds = settings.warm_up if fresh else settings.warm_up / LATER_SHARE
    for load in loads:
        if load.phase is Phase.LATENCY:
            yield load, replace(settings, client_warm_up=max(seconds, settings.client_warm_up))
            seconds = settings.warm_up / LATER_SHARE
        else:
            yield load, settings


def _line(load: Load, outcome: dict[str, Any]) -> str:
    """What a person wants to see of a result as it comes."""
    if "error" in outcome:
        return f"{load.name}: FAILED: {outcome['error']}"
    shown = [f"{name} {value:g}" for name in SHOWN if (value := look_up(outcome["result"], name)) is not None]
    watch = outcome["watch"]
    revived = "  [a node had ended by itself and was started again]" if outcome.get("revived") else ""
    noise = f"  [others used {watch['foreign_cpu_share']:.0%} of the CPU]" if watch["disturbed"] else ""
    return f"{load.name}: {', '.join(shown)}{noise}{revived}"


def estimate_s(settings: Settings, systems: tuple[str, ...]) -> float:
    """About how long all pairs take."""
    return sum(_turn_s(settings, system, pair) for system in systems for pair in range(1, settings.pairs + 1))


def _turn_s(settings: Settings, system: str, pair: int) -> float:
    loads = selected(settings.scenarios, system, pair)
    phases = {load.phase for load in loads}
    clients = _with_settings(by_client(loads, system, settings.funes_client_in(pair)), settings)
    fresh = pair == 1 or not settings.keep_clusters
    cold = _loads_s([load for load in loads if not load.warm], settings, fresh)
    once = 2 * settings.warm_up + ONCE_S if Phase.ONCE in phases else 0
    starts = START_S * len({phase is Phase.SINGLE for phase in phases})
    warm = sum(_loads_s(*client, fresh or index > 0) for index, client in enumerate(clients))
    return cold + warm + once + (starts if fresh else 0)


def _loads_s(loads: list[Load], settings: Settings, fresh: bool) -> float:
    phases = {load.phase for load in loads}
    measured = sum(load.seconds(settings.seconds) + OVERHEAD_S for load in loads)
    measured += sum(own.client_warm_up * load.warm_up_share for load, own in _with_warm_ups(loads, settings, fresh))
    measured += machine.DISK_EVEN_S * sum(load.measures_latency for load in loads)
    measured += sum(
        load.consume_mib(settings.consume_mib) / FILL_MIB_PER_S for load in loads if load.kind is Kind.CONSUME
    )
    warming = settings.warm_up if fresh and phases & {Phase.WARM, Phase.LATENCY} else 0
    single = settings.warm_up / SINGLE_SHARE if Phase.SINGLE in phases else 0
    return measured + warming + single

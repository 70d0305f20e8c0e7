"""Takes all measurements of one dimension at its current size."""

from __future__ import annotations

import sys
from collections.abc import Callable

from ..cluster import Failed
from ..side_by_side import heap_mib
from .dimension import PROBE, PROBE_PARTITIONS, Dimension
from .meter import Meter

FAILING_NODE = 3
Figures = dict[str, float | None]
"""By title. None stands for an operation that failed."""


def survey(dimension: Dimension, idle_seconds: int) -> Figures:
    cluster = dimension.cluster
    meter = Meter(cluster.cpu_s)
    exported = cluster.home / "exported.yaml"
    figures: Figures = {}

    def take(title: str, measure: Callable[[], float | dict[str, float]]) -> None:
        try:
            result = measure()
            taken = result if isinstance(result, dict) else {title: result}
            if any(value < 0 for value in taken.values()):
                raise Failed("the nodes were busier in the idle measurement than in this one")
            figures.update(taken)
            lines = [f"{name}: {value:.1f}" for name, value in taken.items()]
        except (Failed, OSError, EOFError) as e:
            figures[title] = None
            lines = [f"{title}: {e!r}"]
        for line in lines:
            print(f"growth: {dimension.title}, {dimension.count}: {line}", file=sys.stderr)

    def apply() -> None:
        if "no changes" not in (out := cluster.cli("apply", str(exported), "--yes")).lower():
            raise Failed(f"applying the export has changed something: {out[:500]}")

    def fail_over() -> None:
        cluster.kill(FAILING_NODE)
        dimension.write_to_all(PROBE, PROBE_PARTITIONS)
        for number in range(10):
            dimension.message(number)
        meter.settle()

    def restart() -> None:
        cluster.start(FAILING_NODE)
        cluster.cli("cluster", "status", "--wait-healthy", "--timeout", "10m")
        meter.settle()

    jdk, nodes = cluster.places.java_home, cluster.nodes.values()
    take("Idle, % of a core per node", lambda: 100 * meter.idle(idle_seconds) / len(nodes))
    take("One message, ms", lambda: meter.each(dimension.message))
    if dimension.list_path:
        take("A page, ms", lambda: meter.each(dimension.page))
        take("List by HTTP, ms", lambda: meter.once_or_each(dimension.list_by_http))
    take("Create and delete one, ms", lambda: meter.each(dimension.cycle))
    if dimension.list_command:
        take("List by CLI, ms", lambda: meter.once(dimension.list_by_command))
    take("Export, ms", lambda: meter.once(lambda: exported.write_text(cluster.cli("export"))))
    take("Apply, ms", lambda: meter.once(apply))
    take("Further operations", lambda: dimension.further(meter))
    take("Backup, ms", lambda: meter.once(lambda: cluster.cli("backup", "create", "--full")))
    take("Failover, ms", lambda: meter.once(fail_over))
    take("Restart, ms", lambda: meter.once(restart))
    # Last, because a full collection of a large heap can cause elections.
    take("Heap, MiB", lambda: max(heap_mib(jdk, node.pid) for node in nodes))
    cluster.cli("cluster", "status", "--wait-healthy", "--timeout", "10m")
    return figures

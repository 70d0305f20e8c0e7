"""Starts the servers of a benchmark on loopback, and three nodes of Funes with one listener."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from .cluster import Failed
from .processes import Node, end_leftovers
from .settings import Places

IDS = (1, 2, 3)
START_TIMEOUT_S = 180


class Nodes(NamedTuple):
    """`port` is the protocol's port on the first node."""

    port: int
    pids: list[int]
    metrics_ports: Sequence[int] = ()


class Processes:
    """The servers of one system, on fresh data."""

    def __init__(self, home: Path) -> None:
        self.home = home
        self.nodes: list[Node] = []

    def __enter__(self) -> Processes:
        end_leftovers(self.home / "run")
        shutil.rmtree(self.home, ignore_errors=True)
        (self.home / "data").mkdir(parents=True)
        return self

    def __exit__(self, *failure: object) -> None:
        for node in self.nodes:
            if node.alive():
                os.killpg(node.pid, signal.SIGKILL)  # RabbitMQ's script has children
            node.end(signal.SIGKILL)
        shutil.rmtree(self.home / "data", ignore_errors=True)

    def start(self, name: str, argv: Sequence[str], env: Mapping[str, str]) -> Node:
        self.nodes.append(Node(name, argv, env, self.home / "run"))
        return self.nodes[-1]


def await_logged(node: Node, text: str) -> None:
    deadline = time.monotonic() + START_TIMEOUT_S
    while text not in node.log.read_text(errors="replace"):
        if not node.alive() or time.monotonic() > deadline:
            raise Failed(f"a node did not start:\n{node.tail()}")
        time.sleep(0.1)


@contextmanager
def funes_nodes(places: Places, heap: str, listener: str, settings: str = "") -> Iterator[Nodes]:
    funes, home, base = places.funes, places.work / "funes", places.port_base
    env = {"JAVA_HOME": str(places.java_home), "FUNES_JAVA_OPTS": f"-Xmx{heap}"}
    with Processes(home) as running:
        config = home / "cluster.yaml"
        config.write_text(
            f"cluster: bench\ndata: {home}/data/node-{{id}}\n{settings}"
            "limits: {connections-max: 12000}\nnodes:\n"
            + "".join(
                f"  - {{id: {i}, host: 127.0.0.1, port: {base + i}, raft-port: {base + 10 + i},"
                f" {listener}-port: {base + 5 + i}, http-port: {base + 15 + i}}}\n"
                for i in IDS
            )
        )
        for i in IDS:
            argv = [str(funes), "server", "--config", str(config), "--node", str(i)]
            running.start(f"funes-{i}", argv, env)
        wait = ["cluster", "status", "--wait-healthy", "--timeout", f"{START_TIMEOUT_S}s"]
        status = subprocess.run(
            [funes, *wait, "-s", f"127.0.0.1:{base + 1}"],
            env={**os.environ, **env},
            capture_output=True,
            text=True,
        )
        if status.returncode != 0:
            raise Failed(f"Funes did not start: {status.stderr.strip()}")
        yield Nodes(base + 6, [node.pid for node in running.nodes], [base + 15 + i for i in IDS])

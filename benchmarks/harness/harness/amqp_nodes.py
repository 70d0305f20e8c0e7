"""Three nodes of Funes or of RabbitMQ that serve AMQP on loopback."""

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

IDS = (1, 2, 3)
RABBITMQ = Path("/usr/lib/rabbitmq/bin/rabbitmq-server")
START_TIMEOUT_S = 180


class Nodes(NamedTuple):
    """`port` is the AMQP port of the first node."""

    port: int
    pids: list[int]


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
def funes_nodes(funes: Path, jdk: Path, heap: str, home: Path, base: int) -> Iterator[Nodes]:
    env = {"JAVA_HOME": str(jdk), "FUNES_JAVA_OPTS": f"-Xmx{heap}"}
    with Processes(home) as running:
        config = home / "cluster.yaml"
        config.write_text(
            f"cluster: bench\ndata: {home}/data/node-{{id}}\n"
            f"raft-log-keep-bytes: {1 << 29}\nnodes:\n"
            + "".join(
                f"  - {{id: {i}, host: 127.0.0.1, port: {base + i}, raft-port: {base + 10 + i},"
                f" amqp-port: {base + 5 + i}}}\n"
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
        yield Nodes(base + 6, [node.pid for node in running.nodes])


@contextmanager
def rabbitmq_nodes(home: Path, base: int, ids: Sequence[int] = IDS) -> Iterator[Nodes]:
    """The nodes have RabbitMQ's default settings and no plugins."""
    if not RABBITMQ.exists():
        raise Failed(f"{RABBITMQ} is missing: install Debian's rabbitmq-server")
    with Processes(home) as running:
        shared = {"HOME": str(home), "ERL_EPMD_ADDRESS": "127.0.0.1", "ERL_EPMD_PORT": str(base)}
        running.start("epmd", ["epmd"], shared)
        (home / "plugins").write_text("[].\n")
        peers = "".join(
            f"cluster_formation.classic_config.nodes.{i} = n{i}@localhost\n" for i in ids
        )
        for i in ids:
            config = home / f"n{i}.conf"
            config.write_text(
                f"listeners.tcp.1 = 127.0.0.1:{base + 5 + i}\n"
                "distribution.listener.interface = 127.0.0.1\n"
                f"cluster_formation.peer_discovery_backend = classic_config\n{peers}"
            )
            env = {
                **shared,
                "RABBITMQ_NODENAME": f"n{i}@localhost",
                "RABBITMQ_DIST_PORT": str(base + 10 + i),
                "RABBITMQ_CONFIG_FILE": str(config),
                "RABBITMQ_ENABLED_PLUGINS_FILE": str(home / "plugins"),
                "RABBITMQ_MNESIA_BASE": str(home / "data"),
                "RABBITMQ_LOGS": "-",
                "RABBITMQ_LOG_BASE": str(home / "run"),
                "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "-start_epmd false",
            }
            node = running.start(f"rabbitmq-{i}", [str(RABBITMQ)], env)
            await_logged(node, "Server startup complete")
            if i != ids[0]:
                await_logged(running.nodes[1], f"rabbit on node n{i}@localhost up")
        yield Nodes(base + 6, [node.pid for node in running.nodes[1:]])

"""Runs the single-file Java clients in benchmarks/load. Each prints one JSON object."""

from __future__ import annotations

import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from . import costs
from .cluster import Failed, last_json
from .nodes import Nodes
from .side_by_side import CLIENT_TIMEOUT_S, ROOT, heap_mib

IDLE_SECONDS = 25
JVM_FLAGS = ("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmn256m", "-Xmx1g")


class Program(NamedTuple):
    jdk: Path
    name: str
    jars: Sequence[Path] = ()

    def run(self, nodes: Nodes, *words: object) -> dict[str, float]:
        """Returns the client's figures, and the nodes' costs for 1,000 messages."""
        argv = self._argv("run", nodes.port, *words)
        before = costs.usage(nodes.pids, nodes.metrics_ports)
        done = subprocess.run(argv, capture_output=True, text=True, timeout=CLIENT_TIMEOUT_S)
        result = last_json(done.stdout)
        if done.returncode != 0 or result is None:
            raise Failed(f"the client failed: {done.stderr.strip()[-1_000:]}")
        after = costs.usage(nodes.pids, nodes.metrics_ports)
        return {**result, **costs.per_thousand(before, after, result["messages_with_warm_up"])}

    def idle(self, nodes: Nodes, count: int) -> str:
        """Keeps connections to the first node open, and describes what they cost."""
        before = heap_mib(self.jdk, nodes.pids[0])
        argv = self._argv("idle", nodes.port, count, IDLE_SECONDS)
        pipe = subprocess.PIPE
        with subprocess.Popen(argv, stdin=pipe, stdout=pipe, text=True) as client:
            result = last_json(client.stdout.readline()) if client.stdout else None
            if result is None:
                raise Failed("the client could not open its connections")
            after = heap_mib(self.jdk, nodes.pids[0])
        return (
            f"{result['open']} of {count} connections to one Funes node, each with a consumer,"
            f" were open after {IDLE_SECONDS} s."
            f" Its heap in use grew from {before:.0f} to {after:.0f} MiB."
        )

    def _argv(self, *words: object) -> list[str]:
        class_path = ("-cp", ":".join(map(str, self.jars))) if self.jars else ()
        source = ROOT / "benchmarks" / "load" / f"{self.name}.java"
        java = self.jdk / "bin" / "java"
        return [str(each) for each in (java, *JVM_FLAGS, *class_path, source, *words)]


def amqp_program(jdk: Path, name: str) -> Program:
    """A client that uses RabbitMQ's Java library, which the build has downloaded."""
    return _with_libraries(jdk, name, "amqp-client-5", "slf4j-api")


def amqp10_program(jdk: Path, name: str) -> Program:
    """The same with RabbitMQ's library for AMQP 1.0."""
    return _with_libraries(jdk, name, "amqp-client-1", "credentials", "netty", "slf4j-api")


def jms_program(jdk: Path, name: str) -> Program:
    """The same with Qpid JMS."""
    return _with_libraries(jdk, name, "qpid-jms", "proton-j", "jakarta.jms", "netty", "slf4j-api")


def _with_libraries(jdk: Path, name: str, *prefixes: str) -> Program:
    libs = ROOT / "system-tests" / "target"
    jars = [jar for each in prefixes for jar in libs.glob(f"*/lib/{each}*")]
    if not jars:
        raise Failed("no AMQP client: run mvn -Prelease -DskipTests package")
    return Program(jdk, name, jars)

"""The processes of the comparison with Kafka: the nodes of both systems, and one client."""

from __future__ import annotations

import itertools
import json
import select
import subprocess
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path

from . import machine
from .cluster import Cluster, Failed
from .comparison import Load
from .settings import Places
from .side_by_side import CLIENT_TIMEOUT_S, ROOT, FunesNodes, KafkaNodes, places_of

MODULE = ROOT / "benchmarks" / "shared-load"
WARM_UP_LOAD_SECONDS = 15
CLIENT_FLAGS = ("-Xms1g", "-Xmx1g", "-XX:+UseParallelGC")

Figures = dict[str, float]
Client = Callable[[Mapping[str, object]], Figures]


class FsyncDelay:
    """Adds 2 ms to every fsync of running nodes while it is switched on."""

    def __init__(self, work: Path) -> None:
        self._library = work / "fsync-delay.so"
        self._switch = work / "fsync-delay.on"

    def compile(self) -> None:
        source = MODULE / "src" / "main" / "c" / "fsync-delay.c"
        argv = ["gcc", "-Wall", "-O2", "-shared", "-fPIC", "-o", str(self._library), str(source)]
        if subprocess.run(argv).returncode != 0:
            raise Failed(f"gcc could not compile {source}")

    def environment(self) -> dict[str, str]:
        return {"LD_PRELOAD": str(self._library), "FSYNC_DELAY_SWITCH": str(self._switch)}

    def switch(self, on: bool) -> None:
        if on:
            self._switch.touch()
        else:
            self._switch.unlink(missing_ok=True)

    @contextmanager
    def of_node(self, pid: int, millis: int) -> Iterator[None]:
        """Delays each fsync of one node."""
        switch = Path(f"{self._switch}.{pid}")
        with switch.open("w") as file:
            file.truncate(millis)
        try:
            yield
        finally:
            switch.unlink()


def _secure(cluster: Cluster) -> None:
    """Creates certificates for the nodes of cluster.yaml and for a client."""
    config = str(cluster.home / "cluster.yaml")
    argv = [str(cluster.places.funes), "security", "init", "--config", config]
    env = {"JAVA_HOME": str(cluster.places.java_home), **_profiles(cluster)}
    cluster.run((argv, env), "creating certificates")


def _profiles(cluster: Cluster) -> dict[str, str]:
    return {"FUNES_PROFILES_FILE": str(cluster.home / "profiles.json")}


def _kafka_addresses(nodes: SharedNodes) -> dict[str, object]:
    settings = nodes.home / "security-admin" / "user-admin.properties"
    return {"servers": nodes.kafka_client().servers, "tls": str(settings) if nodes.tls else None}


class SharedKafka(KafkaNodes):
    tls = False

    def addresses(self) -> dict[str, object]:
        return _kafka_addresses(self)

    def prepare(self) -> None:
        if self.tls:
            # This node never runs. All brokers get its certificate.
            node = "{id: 1, host: 127.0.0.1, port: 7070, raft-port: 7080, kafka-port: 9092}"
            config = f"cluster: bench\ndata: {self.home}/data\nnodes:\n  - {node}\n"
            (self.home / "cluster.yaml").write_text(config)
            _secure(self)
            parts = (self.home / "security" / f"node-1.{kind}" for kind in ("key", "pem"))
            (self.home / "broker.pem").write_text("".join(part.read_text() for part in parts))
        super().prepare()

    def _configuration(self, node: int) -> str:
        """The first rebalance precedes the measurement, so its delay would only cost time."""
        text = super()._configuration(node) + "group.initial.rebalance.delay.ms=0\n"
        if not self.tls:
            return text
        return text.replace("PLAINTEXT:PLAINTEXT", "PLAINTEXT:SSL") + (
            "ssl.client.auth=required\n"
            "ssl.cipher.suites=TLS_AES_128_GCM_SHA256\n"  # what Funes prefers
            f"ssl.keystore.type=PEM\nssl.keystore.location={self.home}/broker.pem\n"
            f"ssl.truststore.type=PEM\nssl.truststore.location={self.home}/security/ca.pem\n"
        )

    def node_command(self, node: int) -> tuple[list[str], Mapping[str, str]]:
        argv, env = super().node_command(node)
        return argv, {**env, **FsyncDelay(self.places.work).environment()}


class SharedFunes(FunesNodes):
    tls = False

    def addresses(self) -> dict[str, object]:
        return {**_kafka_addresses(self), "amqp_port": self.amqp_port(1)}

    def amqp_port(self, node: int) -> int:
        return self.places.port_base + 20 + node

    def prepare(self) -> None:
        super().prepare()
        config = self.home / "cluster.yaml"
        text = config.read_text()
        for node in self.ids():
            text = text.replace(f"id: {node},", f"id: {node}, amqp-port: {self.amqp_port(node)},")
        config.write_text(text)
        if self.tls:
            _secure(self)

    def _java(self, *flags: str) -> Mapping[str, str]:
        return {**super()._java(*flags), **_profiles(self)}

    def node_command(self, node: int) -> tuple[list[str], Mapping[str, str]]:
        argv, env = super().node_command(node)
        return argv, {**env, **FsyncDelay(self.places.work).environment()}


SharedNodes = SharedKafka | SharedFunes


def shared_nodes(system: str, places: Places, heap: str, size: int, tls: bool) -> SharedNodes:
    """The nodes run in a `with` statement. TLS is mutual, for clients and for replication."""
    own = places_of(system, places)
    nodes = SharedKafka(own, heap, size) if system == "kafka" else SharedFunes(own, heap, size)
    nodes.tls = tls
    return nodes


def run_on(
    client: Client, nodes: SharedNodes, load: Load, seconds: int, sync_at_end: bool = False
) -> Figures:
    return client(
        {
            **nodes.addresses(),
            "node_pids": [node.pid for node in nodes.nodes.values()],
            "events": str(nodes.places.work / "events.json"),
            "partitions": load.partitions,
            "flush": load.kafka_fsyncs and nodes.system == "kafka",
            "seconds": seconds,
            "sync_at_end": sync_at_end,
            "client_settings": dict(load.client_settings),
            "kind": load.kind,
            "traffic": load.traffic._asdict(),
            "neighbor": load.neighbor,
        }
    )


def warm_up(client: Client, nodes: SharedNodes, loads: Sequence[Load], node_seconds: int) -> None:
    """The nodes' JIT compilers share the machine, so more nodes need longer."""
    end = time.monotonic() + node_seconds * nodes.size
    for load in itertools.cycle(loads):
        seconds = min(WARM_UP_LOAD_SECONDS, round(end - time.monotonic()))
        if seconds < 1:
            break
        run_on(client, nodes, load, seconds)
    nodes.await_deleted()
    machine.settle()


@contextmanager
def client_of(places: Places) -> Iterator[Client]:
    """Yields a function that runs one load in a JVM that all loads share."""
    libraries = MODULE / "target" / "classpath.txt"
    if not libraries.exists():
        raise Failed("the client is not built: run mvn -Prelease -DskipTests package")
    class_path = f"{MODULE / 'target' / 'classes'}:{libraries.read_text()}"
    java = str(places.java_home / "bin" / "java")
    argv = [java, *CLIENT_FLAGS, "-cp", class_path, "dev.funes.sharedload.SharedLoad"]
    log, pipe = places.work / "client.log", subprocess.PIPE
    with (
        log.open("w") as errors,
        subprocess.Popen(argv, stdin=pipe, stdout=pipe, stderr=errors, text=True) as process,
    ):

        def run(load: Mapping[str, object]) -> Figures:
            assert process.stdout is not None
            print(json.dumps(load), file=process.stdin, flush=True)
            ready, _, _ = select.select([process.stdout], [], [], CLIENT_TIMEOUT_S)
            line = process.stdout.readline() if ready else ""
            if not line:
                raise Failed(f"the client printed no result for {load}; see {log}")
            return dict(json.loads(line))

        try:
            yield run
        finally:
            process.kill()

"""The other brokers that Funes is measured beside."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from .cluster import Failed
from .kafka import COPY_DEPENDENCIES
from .nodes import IDS, Nodes, Processes, await_logged
from .settings import Places

RABBITMQ_VERSION = "4.2.5"
MOSQUITTO = Path("/usr/sbin/mosquitto")
ELASTICMQ_VERSION = "1.6.14"
ELASTICMQ_POM = f"""<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.funes</groupId><artifactId>elasticmq</artifactId><version>1</version>
  <dependencies><dependency>
    <groupId>org.elasticmq</groupId><artifactId>elasticmq-server_2.13</artifactId>
    <version>{ELASTICMQ_VERSION}</version>
  </dependency></dependencies>
</project>
"""


@contextmanager
def rabbitmq_nodes(places: Places, base: int, ids: Sequence[int] = IDS) -> Iterator[Nodes]:
    """The nodes have RabbitMQ's default settings and no plugins."""
    home, programs = places.work / "rabbitmq", _rabbitmq_programs(places.cache)
    with Processes(home) as running:
        shared = {
            "HOME": str(home),
            "PATH": f"{programs}{os.pathsep}{os.environ['PATH']}",
            "ERL_EPMD_ADDRESS": "127.0.0.1",
            "ERL_EPMD_PORT": str(base),
        }
        running.start("epmd", [str(programs / "epmd")], shared)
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
            node = running.start(f"rabbitmq-{i}", [str(programs / "rabbitmq-server")], env)
            await_logged(node, "Server startup complete")
            if i != ids[0]:
                await_logged(running.nodes[1], f"rabbit on node n{i}@localhost up")
        yield Nodes(base + 6, [node.pid for node in running.nodes[1:]])


@contextmanager
def mosquitto_node(home: Path, port: int) -> Iterator[Nodes]:
    """Its limits are raised, because by default it drops messages beyond 1,000 for a client."""
    if not MOSQUITTO.exists():
        raise Failed(f"{MOSQUITTO} is missing: install Debian's mosquitto")
    with Processes(home) as running:
        config = home / "mosquitto.conf"
        config.write_text(
            f"listener {port} 127.0.0.1\nallow_anonymous true\nset_tcp_nodelay true\n"
            "max_inflight_messages 1000\nmax_queued_messages 20000\n"
        )
        node = running.start("mosquitto", [str(MOSQUITTO), "-c", str(config)], {})
        await_logged(node, " running")
        yield Nodes(port, [node.pid])


@contextmanager
def elasticmq_node(places: Places, heap: str, port: int) -> Iterator[Nodes]:
    settings = {
        "node-address.host": "127.0.0.1",
        "node-address.port": port,
        "rest-sqs.bind-hostname": "127.0.0.1",
        "rest-sqs.bind-port": port,
        "rest-stats.enabled": "false",
    }
    argv = [
        str(places.java_home / "bin" / "java"),
        f"-Xmx{heap}",
        *(f"-D{name}={value}" for name, value in settings.items()),
        *("-cp", f"{_elasticmq_jars(places.cache)}/*", "org.elasticmq.server.Main"),
    ]
    with Processes(places.work / "elasticmq") as running:
        node = running.start("elasticmq", argv, {})
        await_logged(node, "started in")
        yield Nodes(port, [node.pid])


def _rabbitmq_programs(cache: Path) -> Path:
    prefix = cache / f"rabbitmq-{RABBITMQ_VERSION}"
    if not (prefix / "bin" / "rabbitmq-server").exists():
        if shutil.which("micromamba") is None:
            raise Failed("micromamba is missing; it installs RabbitMQ from conda-forge")
        argv = ["micromamba", "create", "-y", "-q", "-p", str(prefix), "--override-channels"]
        argv += ["-c", "conda-forge", f"rabbitmq-server={RABBITMQ_VERSION}"]
        done = subprocess.run(argv, capture_output=True, text=True)
        if done.returncode != 0:
            raise Failed(f"micromamba could not install RabbitMQ: {done.stderr.strip()[:1_000]}")
    return prefix / "bin"


def _elasticmq_jars(cache: Path) -> Path:
    jars = cache / f"elasticmq-{ELASTICMQ_VERSION}"
    if not jars.is_dir():
        partial = cache / "resolving-elasticmq"
        shutil.rmtree(partial, ignore_errors=True)
        partial.mkdir(parents=True)
        (partial / "pom.xml").write_text(ELASTICMQ_POM)
        argv = ["mvn", "-q", "-B", COPY_DEPENDENCIES, "-DoutputDirectory=jars"]
        done = subprocess.run(argv, cwd=partial, capture_output=True, text=True)
        if done.returncode != 0:
            raise Failed(f"Maven could not download ElasticMQ: {done.stdout.strip()[:1_000]}")
        (partial / "jars").rename(jars)
    return jars

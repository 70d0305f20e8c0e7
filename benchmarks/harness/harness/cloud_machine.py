"""A journaled volume and a slow network, in namespaces that end with this process."""

from __future__ import annotations

import ctypes
import fcntl
import os
import socket
import struct
import subprocess
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from statistics import median

from .cluster import Failed
from .shared_cluster import MODULE

CLONE_NEWNS, CLONE_NEWNET = 0x20000, 0x40000000
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000
VOLUME_BYTES = 30 << 30
SECTOR_BYTES = 512
DEVICE = "delay0"
ROUND_TRIPS = 200


def _run(*argv: object) -> str:
    done = subprocess.run(list(map(str, argv)), capture_output=True, text=True)
    if done.returncode != 0:
        raise Failed(f"{argv[0]} failed: {done.stderr.strip()}")
    return done.stdout.strip()


def _ip(command: str) -> None:
    _run("ip", *command.split())


class CloudMachine:
    """Moves this process into its own mount and network namespaces, and mounts XFS on `work`."""

    def __init__(self, work: Path) -> None:
        if ctypes.CDLL(None).unshare(CLONE_NEWNS | CLONE_NEWNET) != 0:
            raise Failed("could not create namespaces; run as root")
        _run("mount", "--make-rprivate", "/")
        _ip("link set lo up")
        # The rules for delays must precede the one for local addresses.
        _ip("rule add priority 30 lookup local")
        _ip("rule del priority 0")
        self.work = work / "volume"
        self.work.mkdir(exist_ok=True)
        self._device = self._mount(work / "volume.img")

    def _mount(self, image: Path) -> str:
        try:
            _run("fallocate", "--length", VOLUME_BYTES, image)
            _run("mkfs.xfs", "-q", "-f", image)
            loop = _run("losetup", "--find", "--show", "--direct-io=on", image)
        finally:
            image.unlink(missing_ok=True)
        try:
            _run("mount", loop, self.work)
        finally:
            _run("losetup", "--detach", loop)  # takes effect when the mount ends
        return Path(loop).name

    def written_mib(self) -> float:
        sectors = Path("/sys/block", self._device, "stat").read_text().split()[6]
        return int(sectors) * SECTOR_BYTES / (1 << 20)

    @contextmanager
    def delayed(self, one_way_micros: int, spared_ports: Sequence[int]) -> Iterator[None]:
        """Delays the packets of all TCP connections, also open ones, except on these ports."""
        program = self.work / "packet-delay"
        _run("gcc", "-Wall", "-O2", "-o", program, MODULE / "src/main/c/packet-delay.c")
        with open("/dev/net/tun", "r+b", buffering=0) as tun:
            fcntl.ioctl(
                tun, TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), IFF_TUN | IFF_NO_PI)
            )
            relay = subprocess.Popen([program, str(one_way_micros)], stdin=tun)
        try:
            os.setpriority(os.PRIO_PROCESS, relay.pid, -20)
            self._route(spared_ports)
            yield
            if relay.poll() is not None:
                raise Failed("packet-delay ended during the measurement")
        finally:
            relay.kill()  # which removes the device and its route
            relay.wait()

    def _route(self, spared_ports: Sequence[int]) -> None:
        for name, value in (("route_localnet", "1"), ("accept_local", "1"), ("rp_filter", "0")):
            for scope in ("all", DEVICE):
                Path("/proc/sys/net/ipv4/conf", scope, name).write_text(value)
        _ip(f"link set {DEVICE} mtu 65535 up")
        _ip(f"route add 127.0.0.1 dev {DEVICE} src 127.0.0.1 table 1")
        for port in spared_ports:
            for side in ("sport", "dport"):
                _ip(f"rule add priority 10 ipproto tcp {side} {port} lookup local")
        _ip("rule add priority 20 iif lo ipproto tcp lookup 1")


def round_trip_millis(port: int = 0) -> float:
    """The median over a TCP connection on loopback."""
    with (
        socket.create_server(("127.0.0.1", port)) as listener,
        socket.create_connection(listener.getsockname(), timeout=10) as client,
        listener.accept()[0] as server,
    ):
        times = []
        for _ in range(ROUND_TRIPS):
            start = time.perf_counter()
            client.sendall(b".")
            server.sendall(server.recv(1))
            client.recv(1)
            times.append(time.perf_counter() - start)
    return 1_000 * median(times)

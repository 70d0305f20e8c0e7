"""Runs the pods of the namespace funes in Podman, in place of a scheduler, a kubelet and DNS.

It runs readiness probes and preStop hooks, updates mounted files, and prints the end of each
container's log. It has no liveness probes, service addresses, `kubectl exec` or `kubectl logs`.
"""

import itertools
import json
import ssl
import subprocess
import threading
import time
import urllib.error
import urllib.request
from contextlib import suppress
from http.client import HTTPException

from pod_files import HOSTS, container_options, volume_paths, write_hosts

API = "http://127.0.0.1:8001/api/v1/namespaces/funes/"
KINDS = ("pods", "services", "secrets", "configmaps", "persistentvolumeclaims")
UNVERIFIED = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
UNVERIFIED.check_hostname = False
UNVERIFIED.verify_mode = ssl.CERT_NONE

objects = {}
addresses = (f"10.244.{1 + n // 250}.{1 + n % 250}" for n in itertools.count())


def api(method, path, body=None):
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    data = body and json.dumps(body).encode()
    request = urllib.request.Request(API + path, data, {"Content-Type": kind}, method=method)
    try:
        with urllib.request.urlopen(request) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        if error.code not in (404, 409):
            raise RuntimeError(error.read()) from error


def podman(*words, timeout=None):
    return subprocess.run(["podman", *words], capture_output=True, text=True, timeout=timeout)


class Pod(threading.Thread):
    def __init__(self, pod):
        super().__init__(daemon=True, name=pod["metadata"]["name"])
        self.pod, self.spec, self.uid = pod, pod["spec"], pod["metadata"]["uid"]
        self.path, self.container = f"pods/{self.name}", f"{self.name}-{self.uid[:8]}"
        self.address = next(addresses)
        self.reported = None

    def is_deleted(self):
        now = objects["pods"].get(self.name, {}).get("metadata", {})
        return now.get("uid") != self.uid or "deletionTimestamp" in now

    def run(self):
        while not self.is_deleted() and volume_paths(self.pod, objects) is None:
            time.sleep(1)
        binding = {"metadata": {"name": self.name, "uid": self.uid}, "target": {"name": "podman"}}
        api("POST", self.path + "/binding", binding)
        labels = self.pod["metadata"].setdefault("labels", {})
        index = int(labels.get("apps.kubernetes.io/pod-index", 0))
        labels["topology.kubernetes.io/zone"] = f"zone-{index % 3}"
        self.report("Succeeded" if self.run_containers() else "Failed")
        while not self.is_deleted():
            time.sleep(1)
        api("DELETE", self.path, {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})

    def run_containers(self):
        for container in self.spec.get("initContainers", []):
            while not self.is_deleted() and not self.run_container(container, "Pending"):
                time.sleep(5)
        while not self.is_deleted():
            succeeded = self.run_container(self.spec["containers"][0], "Running")
            if self.spec["restartPolicy"] == "Never":
                return succeeded
            self.report("Running")
            time.sleep(0 if self.is_deleted() else 5)
        return False

    def run_container(self, container, phase):
        paths = volume_paths(self.pod, objects)
        if paths is None:
            return False
        self.report(phase)
        network = ["--network=pods", f"--ip={self.address}", "--no-hosts", f"-v={HOSTS}:/etc/hosts"]
        options = container_options(self.pod, container, paths)
        started = podman("run", "-d", f"--name={self.container}", "--dns=none", *network, *options)
        wait = ["podman", "wait", "--interval=500ms", self.container]
        with subprocess.Popen(wait, stdout=subprocess.PIPE, text=True) as exited:
            while exited.poll() is None and not self.is_deleted():
                self.report(phase, phase == "Running" and self.is_ready(container))
                volume_paths(self.pod, objects)
                with suppress(subprocess.TimeoutExpired):
                    exited.wait(2)
            if exited.poll() is None:
                self.stop(container)
            code = exited.communicate()[0].strip()
        # With --tail, Podman 4.3 drops lines that were written in parts.
        log = podman("logs", self.container)
        print(f"-- {self.name} exited with {code}")
        print(started.stderr + log.stdout[-9_000:] + log.stderr[-9_000:])
        podman("rm", "-fv", self.container)
        return code == "0"

    def stop(self, container):
        grace = self.spec["terminationGracePeriodSeconds"]
        end = time.monotonic() + grace
        if hook := container.get("lifecycle", {}).get("preStop"):
            with suppress(subprocess.TimeoutExpired):
                done = podman("exec", self.container, *hook["exec"]["command"], timeout=grace)
                print(f"-- preStop of {self.name}\n{done.stdout}{done.stderr}")
        podman("stop", f"--time={max(1, int(end - time.monotonic()))}", self.container)

    def is_ready(self, container):
        if "readinessProbe" not in container:
            return True
        get = container["readinessProbe"]["httpGet"]
        port = next(p["containerPort"] for p in container["ports"] if p["name"] == get["port"])
        url = f"{get['scheme']}://{self.address}:{port}{get['path']}"
        try:
            with urllib.request.urlopen(url, timeout=5, context=UNVERIFIED):
                return True
        except (OSError, HTTPException):
            return False

    def report(self, phase, is_ready=False):
        now = objects["pods"].get(self.name, {}).get("metadata", {})
        if (phase, is_ready) != self.reported and now.get("uid") == self.uid:
            self.reported = phase, is_ready
            since = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
            ready = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": since}
            status = {"phase": phase, "podIP": self.address, "conditions": [ready]}
            api("PATCH", self.path + "/status", {"status": status})


def main():
    started = set()
    while True:
        for kind in KINDS:
            items = api("GET", kind + "?labelSelector=owner!=helm")["items"]
            objects[kind] = {item["metadata"]["name"]: item for item in items}
        write_hosts(objects)
        for pod in objects["pods"].values():
            if pod["metadata"]["uid"] not in started:
                started.add(pod["metadata"]["uid"])
                Pod(pod).start()
        time.sleep(0.5)


main()

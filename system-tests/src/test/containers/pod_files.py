"""Translates Kubernetes objects to directories, a hosts file and options of `podman run`."""

import base64
import json
import os
import re
from pathlib import Path

HOSTS = Path(os.environ["SANDBOX"], "hosts")
VOLUMES = Path.cwd() / "volumes"


def write_hosts(objects):
    """The name of a service leads directly to its pods."""
    lines = [f"127.0.0.1 localhost kubernetes.default.svc {os.uname().nodename}"]
    for pod in objects["pods"].values():
        status, labels = pod["status"], pod["metadata"].get("labels", {})
        if "podIP" not in status:
            continue
        is_ready = status["conditions"][0]["status"] == "True"
        is_ready &= "deletionTimestamp" not in pod["metadata"]
        hosts = [pod["metadata"]["name"]]
        for name, service in objects["services"].items():
            spec, notes = service["spec"], service["metadata"].get("annotations", {})
            is_listed = is_ready or spec.get("publishNotReadyAddresses")
            if is_listed and spec["selector"].items() <= labels.items():
                names = [name] + [f"{hosts[0]}.{name}"] * (pod["spec"].get("subdomain") == name)
                suffixes = ("", ".funes", ".funes.svc", ".funes.svc.cluster.local")
                hosts += [each + suffix for each in names for suffix in suffixes]
                hosts += notes.get("external-dns.alpha.kubernetes.io/hostname", "").split()
        lines.append(" ".join([status["podIP"], *hosts]))
    # The file is mounted, so it is overwritten in place.
    with HOSTS.open("r+") as file:
        file.write("\n".join(lines) + "\n")
        file.truncate()


def volume_paths(pod, objects):
    """Brings the pod's volumes up to date. Returns None while an object is missing."""
    group = pod["spec"]["securityContext"]["fsGroup"]
    paths = {}
    for volume in pod["spec"]["volumes"]:
        path = VOLUMES / pod["metadata"]["uid"] / volume["name"]
        if wanted := volume.get("persistentVolumeClaim"):
            claim = objects["persistentvolumeclaims"].get(wanted["claimName"])
            if claim is None or "deletionTimestamp" in claim["metadata"]:
                return None
            path = VOLUMES / claim["metadata"]["uid"]
        path.mkdir(parents=True, exist_ok=True)
        os.chown(path, 0, group)
        path.chmod(0o2775)
        try:
            files = _files(volume, objects)
        except KeyError:
            return None
        if files is not None:
            source = next(value for value in volume.values() if isinstance(value, dict))
            _write(path, files, source["defaultMode"])
        paths[volume["name"]] = path
    return paths


def _files(source, objects):
    if "projected" in source:
        parts = (_files(each, objects) for each in source["projected"]["sources"])
        return {name: content for part in parts for name, content in part.items()}
    if secret := source.get("secret"):
        data = objects["secrets"][secret.get("secretName") or secret["name"]]["data"]
        items = secret.get("items") or [{"key": key, "path": key} for key in data]
        return {item["path"]: base64.b64decode(data[item["key"]]) for item in items}
    if "configMap" in source:
        found = objects["configmaps"][source["configMap"]["name"]]
        binary = {key: base64.b64decode(text) for key, text in found.get("binaryData", {}).items()}
        return binary | {key: text.encode() for key, text in found["data"].items()}
    return None


def _write(directory, files, mode):
    for file in directory.iterdir():
        if file.name not in files:
            file.unlink()
    for name, content in files.items():
        file, staged = directory / name, directory / ".next"
        if not file.exists() or file.read_bytes() != content:
            staged.write_bytes(content)
            staged.chmod(mode)
            staged.replace(file)


def container_options(pod, container, paths):
    metadata, user = pod["metadata"], pod["spec"]["securityContext"]
    fields = {f"metadata.{key}": metadata[key] for key in ("name", "namespace")}
    fields |= {f"metadata.labels['{key}']": value for key, value in metadata["labels"].items()}
    env = {
        each["name"]: each.get("value") or fields[each["valueFrom"]["fieldRef"]["fieldPath"]]
        for each in container.get("env", [])
    }
    options = ["--pull=never", "--no-healthcheck", "--cap-drop=all", "--image-volume=ignore"]
    options += [f"--hostname={metadata['name']}", "--security-opt=no-new-privileges"]
    options += [f"--user={user['runAsUser']}:{user['runAsGroup']}"]
    options += [f"--env={name}={value}" for name, value in env.items()]
    if container["securityContext"].get("readOnlyRootFilesystem"):
        options += ["--read-only", "--read-only-tmpfs=false"]
    if memory := container["resources"].get("limits", {}).get("memory"):
        options.append(f"--memory={memory.removesuffix('i')}")
    for mount in container["volumeMounts"]:
        source = paths[mount["name"]] / mount.get("subPath", "")
        options.append(f"-v={source}:{mount['mountPath']}{':ro' * mount.get('readOnly', False)}")
    if "command" in container:
        options.append(f"--entrypoint={json.dumps(container['command'])}")
    args = (re.sub(r"\$\((\w+)\)", lambda m: env[m[1]], arg) for arg in container.get("args", []))
    return [*options, container["image"], *args]

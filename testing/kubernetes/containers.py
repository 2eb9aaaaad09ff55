"""Runs commands in the file system of the container image, in place of a container runtime."""

import json
import os
import subprocess
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import NamedTuple


def ip(arguments: str) -> None:
    subprocess.run(["ip", *arguments.split()], check=True)


def add_host(namespace: str, address: str) -> None:
    """Creates a network namespace on the suite's bridge."""
    ip(f"netns add {namespace}")
    ip(f"link add {namespace} type veth peer eth0 netns {namespace}")
    ip(f"link set {namespace} master hosts up")
    ip(f"-n {namespace} link set lo up")
    ip(f"-n {namespace} link set eth0 up")
    ip(f"-n {namespace} address add {address}/24 dev eth0")


class Mount(NamedTuple):
    source: Path
    target: str
    is_writable: bool = False


class Image:
    """The archive that VERDIGRIS_IMAGE specifies, unpacked."""

    def __init__(self, directory: Path) -> None:
        layout = directory / "layout"
        layout.mkdir()
        subprocess.run(["tar", "-C", layout, "-xf", os.environ["VERDIGRIS_IMAGE"]], check=True)

        def blob(descriptor: Mapping[str, str]) -> bytes:
            return (layout / "blobs" / descriptor["digest"].replace(":", "/")).read_bytes()

        [manifest] = json.loads((layout / "index.json").read_text())["manifests"]
        tag = manifest["annotations"]["org.opencontainers.image.ref.name"]
        self.config = json.loads(blob(json.loads(blob(manifest))["config"]))["config"]
        self.root = directory / "root"
        subprocess.run(["umoci", "raw", "unpack", f"--image={layout}:{tag}", self.root], check=True)
        (self.root / "etc/hosts").touch()

    def command(
        self,
        arguments: list[str],
        *,
        hostname: str,
        network: str,
        mounts: Iterable[Mount],
        variables: Mapping[str, str],
        user: str | None = None,
        capabilities: Iterable[str] = (),
    ) -> list[str]:
        """Returns a command that runs `arguments` on a read-only root, by default as its user."""
        options = ["--ro-bind", str(self.root), "/", "--proc", "/proc", "--dev", "/dev"]
        for source, target, is_writable in mounts:
            if not (self.root / target.lstrip("/")).exists():
                (self.root / target.lstrip("/")).mkdir(parents=True)
            options += ["--bind" if is_writable else "--ro-bind", str(source), target]
        options += ["--unshare-uts", "--hostname", hostname, "--chdir", self.config["WorkingDir"]]
        options += ["--clearenv", "--cap-drop", "ALL"]
        for name in capabilities:
            options += ["--cap-add", f"CAP_{name}"]
        defaults = dict(each.split("=", 1) for each in self.config["Env"])
        # With this option, Java fails unless it can use the image's startup cache.
        defaults["VERDIGRIS_JAVA_OPTS"] = "-XX:AOTMode=on -XX:TieredStopAtLevel=1"
        for name, value in (defaults | dict(variables)).items():
            options += ["--setenv", name, value]
        uid, gid = (user or self.config["User"]).split(":")
        identity = ["setpriv", "--reuid", uid, "--regid", gid, "--clear-groups"]
        namespace = ["nsenter", f"--net=/run/netns/{network}"]
        return [*namespace, *identity, "/usr/bin/bwrap", *options, *arguments]

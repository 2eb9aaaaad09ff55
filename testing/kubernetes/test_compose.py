"""Runs the commands of examples/compose in the image, with the volumes that the file specifies."""

import os
import signal
import socket
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from harness.launchers import REPOSITORY
from harness.waiting import TIMEOUT_SECONDS, await_equal, await_true
from kubernetes.containers import Image, Mount, add_host


class Service:
    def __init__(
        self, image: Image, directory: Path, name: str, address: str, spec: dict[str, Any]
    ) -> None:
        assert spec["read_only"]
        self.address = address
        self._image, self._name, self._spec = image, name, spec
        self._process: subprocess.Popen[bytes] | None = None
        self._mounts = [Mount(directory / "hosts", "/etc/hosts")]
        targets = {each.split(":")[1] for each in spec["volumes"]} | set(image.config["Volumes"])
        for number, target in enumerate(sorted(targets)):  # A new volume is a copy of the image's.
            volume = directory / f"{name}-{number}"
            subprocess.run(["cp", "-a", image.root / target.lstrip("/"), volume], check=True)
            self._mounts.append(Mount(volume, target, is_writable=True))

    def _command(self, arguments: list[str], token: str = "") -> list[str]:
        return self._image.command(
            arguments,
            hostname=self._spec["hostname"],
            network=self._name,
            mounts=self._mounts,
            variables=dict.fromkeys(self._spec.get("environment", {}), token),
        )

    def start(self, token: str = "") -> None:
        words = [w.replace("$$", "$") for w in self._spec["entrypoint"] + self._spec["command"]]
        self._process = subprocess.Popen(self._command(words, token), start_new_session=True)

    def exec(self, *arguments: str) -> str:
        """Returns the output, or nothing if the command fails."""
        assert self._process and self._process.poll() is None, f"{self._name} has exited"
        command = self._command(list(arguments))
        result = subprocess.run(
            command, capture_output=True, text=True, timeout=TIMEOUT_SECONDS, check=False
        )
        return result.stdout if result.returncode == 0 else ""

    def await_healthy(self) -> None:
        await_true(self._name, lambda: self.exec(*self._spec["healthcheck"]["test"][1:]))

    def kill(self) -> None:
        if self._process and self._process.poll() is None:
            os.killpg(self._process.pid, signal.SIGKILL)
            self._process.wait()


@pytest.fixture
def services(image: Image, directory: Path) -> Iterator[list[Service]]:
    specs = yaml.safe_load((REPOSITORY / "examples/compose/compose.yaml").read_text())["services"]
    addresses = {name: f"192.0.2.{200 + number}" for number, name in enumerate(specs)}
    (directory / "hosts").write_text("".join(f"{ip} {name}\n" for name, ip in addresses.items()))
    for name, address in addresses.items():
        add_host(name, address)
    created = [
        Service(image, directory, name, addresses[name], spec) for name, spec in specs.items()
    ]
    yield created
    for service in created:
        service.kill()


@pytest.mark.slow
def test_three_nodes_form_a_cluster_and_restart_without_a_token(services: list[Service]) -> None:
    first, second, third = services
    first.start()
    first.await_healthy()
    socket.create_connection((first.address, 8080)).close()  # as through the published port
    token = first.exec("verdigris", "join-token", "create", "--uses", "2").strip()
    for service in second, third:
        service.start(token)
    query = ("verdigris", "query", "SELECT name FROM discovery_nodes ORDER BY name")
    await_equal(lambda: third.exec(*query).split(), ["node-1", "node-2", "node-3"])

    third.kill()
    third.start()
    third.await_healthy()

    old_paths = "--config /etc/corrosion/config.toml --admin-path /var/run/corrosion/admin.sock"
    assert third.exec("verdigris", *old_paths.split(), "status")
    assert third.exec("ls", "/run/verdigris/admin.sock")

"""Runs the image with the commands and files of a project that was written for Corrosion's."""

import os
import signal
import socket
import subprocess
from pathlib import Path

import pytest

from harness.waiting import TIMEOUT_SECONDS, await_true
from kubernetes.containers import Image, Mount, add_host

ADDRESS = "192.0.2.220"
USER = 4321
CONFIG = """
db.path = "/data/store.db"
api.addr = "127.0.0.1:21002"
gossip.addr = "127.0.0.1:21001"
gossip.plaintext = true
"""


def test_corrosions_command_runs_as_any_user_on_the_configured_address(
    image: Image, directory: Path
) -> None:
    add_host("swap", ADDRESS)
    data = directory / "swap"
    data.mkdir()
    os.chown(data, USER, USER)
    (data / "config.toml").write_text(CONFIG)
    mounts = [Mount(data, "/data", is_writable=True)]
    for number, target in enumerate(image.config["Volumes"]):
        volume = directory / f"swap-{number}"
        subprocess.run(["cp", "-a", image.root / target.lstrip("/"), volume], check=True)
        mounts.append(Mount(volume, target, is_writable=True))

    def command(*arguments: str) -> list[str]:
        return image.command(
            [*image.config["Entrypoint"], *arguments, "-c", "/data/config.toml"],
            hostname="swap",
            network="swap",
            mounts=mounts,
            variables={},
            user=f"{USER}:{USER}",
        )

    def succeeds(*arguments: str) -> bool:
        assert node.poll() is None, "the node has exited"
        result = subprocess.run(command(*arguments), timeout=TIMEOUT_SECONDS, check=False)
        return result.returncode == 0

    with subprocess.Popen(command("corrosion", "agent"), start_new_session=True) as node:
        try:
            await_true("the admin socket", lambda: succeeds("health"))
            assert succeeds("corrosion", "query", "--api-addr", "127.0.0.1:21002", "SELECT 1")
            for port in 8080, 21002:
                with pytest.raises(ConnectionRefusedError):
                    socket.create_connection((ADDRESS, port))
        finally:
            os.killpg(node.pid, signal.SIGKILL)

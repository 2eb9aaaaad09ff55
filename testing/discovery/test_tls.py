"""Clients with their default TLS settings, and the certificates that Verdigris generates."""

import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from discovery.support import tools
from discovery.support.cluster import Cluster, VerdigrisAgent
from discovery.test_xds import GUIDE, envoy
from harness import launchers, manual
from harness.addresses import reserve_port
from harness.processes import Command, run
from harness.waiting import await_equal
from harness.web import Backend, request

pytestmark = pytest.mark.verdigris_only


def with_tls_command(directory: Path) -> None:
    for command in "ca generate", "server generate 127.0.0.1", "client generate":
        subprocess.run([launchers.current(), "tls", *command.split()], cwd=directory, check=True)


def with_init_command(directory: Path) -> None:
    options = ["--config", "config.toml", "--no-start", "--name", "a", "--advertise", "127.0.0.1"]
    subprocess.run([launchers.current(), "init", *options], cwd=directory, check=True)
    shutil.copy(directory / "data/pki/ca.pem", directory / "ca_cert.pem")
    for name in "server_cert", "server_key", "client_cert", "client_key":
        shutil.copy(directory / "data/pki/node.pem", directory / f"{name}.pem")


@pytest.mark.parametrize(
    "generate", [pytest.param(with_tls_command, marks=pytest.mark.slow), with_init_command]
)
def test_envoy_and_the_consul_command_connect(
    own_cluster: Cluster, tmp_path: Path, generate: Callable[[Path], None]
) -> None:
    generate(tmp_path)
    own_cluster.start(("first",))
    agent = own_cluster.first
    assert isinstance(agent, VerdigrisAgent)
    https, front = reserve_port(), reserve_port()
    files = {
        "/etc/verdigris/consul-cert.pem": tmp_path / "server_cert.pem",
        "/etc/verdigris/consul-key.pem": tmp_path / "server_key.pem",
    }
    agent.process.kill()
    with agent.config.open("a") as config:
        config.write(manual.example("reference/consul-api.md", "toml", {"8501": https, **files}))
        config.write(f"""
[discovery.xds_tls]
cert_file = "{tmp_path}/server_cert.pem"
key_file = "{tmp_path}/server_key.pem"
ca_file = "{tmp_path}/ca_cert.pem"
""")
    agent.start()
    agent.await_ready()

    def register(scheme: str, port: int) -> int:
        command: Command = [
            tools.conda("consul"),
            "services",
            "register",
            "-name=web",
            f"-port={port}",
        ]
        address = f"{scheme}://127.0.0.1:{https}"
        ca_file = str(tmp_path / "ca_cert.pem")
        return run(command, {"CONSUL_HTTP_ADDR": address, "CONSUL_CACERT": ca_file}).returncode

    socket = manual.example(GUIDE, "yaml", {}, index=2).replace("/etc/envoy", str(tmp_path))
    replacements = {
        "8502": agent.xds_port,
        "10000": front,
        "\n  listeners:": f"\n{socket}  listeners:",
    }
    with Backend("a") as a, envoy(manual.example(GUIDE, "yaml", replacements), tmp_path):
        assert register("http", a.port) != 0
        assert register("https", a.port) == 0
        await_equal(lambda: request(front, "GET", "/").text, "a")

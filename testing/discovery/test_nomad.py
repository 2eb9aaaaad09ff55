"""Nomad, as a server and client in one process."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

from discovery.support import tools
from discovery.support.cluster import Cluster, VerdigrisAgent
from harness import manual
from harness.addresses import reserve_port
from harness.processes import Command, Process
from harness.waiting import await_equal, await_true
from harness.web import Backend, request

# Unless a job says otherwise, Nomad needs Consul 1.8 or later.
pytestmark = pytest.mark.verdigris_only

SECOND = 10**9
PAGE = "guides/moving-from-consul.md"


def configuration(directory: Path, port: int, consul: str, token: str) -> dict[str, Any]:
    return {
        "data_dir": str(directory / "data"),
        "bind_addr": "127.0.0.1",
        "advertise": dict.fromkeys(("http", "rpc", "serf"), "127.0.0.1"),
        "ports": {"http": port, "rpc": reserve_port(), "serf": reserve_port()},
        "disable_update_check": True,
        "consul": {"address": consul, "token": token},
        # On a loaded machine, a late heartbeat would otherwise replace the tasks.
        "server": {"enabled": True, "bootstrap_expect": 1, "heartbeat_grace": "10m"},
        "plugin": {"raw_exec": {"config": {"enabled": True}}},
        "client": {
            "enabled": True,
            "network_interface": "lo",
            "cpu_total_compute": 1000,
            "options": {
                "driver.allowlist": "raw_exec",
                # These would contact the metadata addresses of cloud providers.
                "fingerprint.denylist": "env_aws,env_gce,env_azure,env_digitalocean",
            },
        },
    }


def job(port: int) -> dict[str, Any]:
    check = {"Type": "http", "Path": "/health", "Interval": SECOND, "Timeout": SECOND}
    template = {
        "EmbeddedTmpl": '{{ key "greeting" }}{{ range service "db" }} {{ .Port }}{{ end }}',
        "DestPath": "local/settings",
        "ChangeMode": "noop",
        "Wait": {"Min": 0, "Max": 0},
    }
    task = {
        "Name": "web",
        "Driver": "raw_exec",
        "Config": {"command": "sleep", "args": ["1800"]},
        "Resources": {"CPU": 20, "MemoryMB": 32},
        "Templates": [template],
    }
    group = {
        "Name": "web",
        "Networks": [{"ReservedPorts": [{"Label": "http", "Value": port}]}],
        "Services": [{"Name": "web", "PortLabel": "http", "Checks": [check]}],
        "Update": {"HealthCheck": "checks", "MinHealthyTime": SECOND},
        "Tasks": [task],
    }
    return {"ID": "web", "Datacenters": ["dc1"], "TaskGroups": [group]}


@contextmanager
def running(definition: dict[str, Any], port: int, directory: Path) -> Iterator[None]:
    """Submits a job, and stops it afterwards, because its task would outlive the agent."""
    path = f"/v1/job/{definition['ID']}"

    def has_stopped() -> bool:
        allocations = request(port, "GET", f"{path}/allocations").json()
        return not {"pending", "running"} & {each["ClientStatus"] for each in allocations}

    def collect_garbage() -> bool:
        request(port, "PUT", "/v1/client/gc")
        return not any(directory.glob("data/alloc/*/web"))

    await_true("a node", lambda: '"Status":"ready"' in request(port, "GET", "/v1/nodes").text)
    submitted = request(port, "POST", "/v1/jobs", {"Job": definition})
    assert submitted.status == 200, submitted.text
    try:
        yield
    finally:
        request(port, "DELETE", path)
        await_true("the task to stop", has_stopped)
        await_true("Nomad to unmount the task's directories", collect_garbage)


def test_job_is_placed_registered_and_deployed(own_cluster: Cluster, tmp_path: Path) -> None:
    cluster = own_cluster
    cluster.start(requires_tokens=True)
    assert isinstance(cluster.first, VerdigrisAgent)
    token = cluster.first.add_token(manual.example(PAGE, "hcl", {}))
    cluster.first.add_user(
        "anonymous", manual.example(PAGE, "hcl", {"nomad/": "greeting"}, index=1)
    )
    port = reserve_port()
    file = tmp_path / "nomad.json"
    file.write_text(json.dumps(configuration(tmp_path, port, cluster.first.address, token)))
    cluster.second.write("kv/greeting", b"hello")
    cluster.second.register("db", Port=5432)

    def nomad(path: str, method: str = "GET", body: object = None) -> Any:
        return request(port, method, f"/v1/{path}", body).json()

    def outputs() -> str:
        return "".join(each["Output"] for each in cluster.second.get("health/checks/web").json())

    def settings() -> list[str]:
        return [each.read_text() for each in tmp_path.glob("data/alloc/*/web/local/settings")]

    command: Command = [tools.conda("nomad"), "agent", "-config", file]
    with Backend("web") as backend, Process(command, tmp_path / "client.log") as process:
        backend.health = 500
        with running(job(backend.port), port, tmp_path):
            await_true("the check to fail", lambda: "500 Internal" in outputs())
            assert nomad("job/web/deployment")["Status"] == "running"
            backend.health = 200
            await_equal(lambda: nomad("job/web/deployment")["Status"], "successful")

            await_equal(settings, ["hello 5432"])
            cluster.second.register("db", Port=5433)
            await_equal(settings, ["hello 5433"])
            assert len(cluster.second.instances("nomad-client", "passing")) == 1
        await_equal(lambda: cluster.second.instances("web"), [])
        assert "permission denied" not in cluster.first.process.log.read_text()
        complaints = ("[WARN]", "[ERROR]")
        lines = process.log.read_text().splitlines()
        assert [
            each for each in lines if "consul:" in each and any(map(each.count, complaints))
        ] == []

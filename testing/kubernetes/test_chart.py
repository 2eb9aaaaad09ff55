"""Installs examples/kubernetes on an API server, and runs its pods."""

import json
from functools import partial
from http.client import HTTPConnection

import dns.message
import dns.query
import pytest

from harness import processes
from harness.waiting import await_equal, await_true
from kubernetes.apiserver import ApiServer
from kubernetes.containers import Mount, add_host
from kubernetes.kubelet import Kubelet, Pod


def lookup(agent: Pod, service: str) -> list[str]:
    query = dns.message.make_query(f"{service}.service.consul", "A")
    response = dns.query.udp(query, agent.ip, port=agent.port("dns"), timeout=5)
    return sorted(str(record) for records in response.answer for record in records)


def register(agent: Pod, service: str, address: str, token: str) -> int:
    connection = HTTPConnection(agent.ip, agent.port("consul-api"), timeout=30)
    try:
        body = json.dumps({"Name": service, "Address": address})
        connection.request("PUT", "/v1/agent/service/register", body, {"X-Consul-Token": token})
        return connection.getresponse().status
    finally:
        connection.close()


def authority(pod: Pod) -> str:
    return pod.exec("cat", "/etc/verdigris/cluster-ca.pem")


def distribute_tokens(kubelet: Kubelet, first: Pod, release: str) -> None:
    """Waits for the Secrets that the first signer creates, and updates the pods' volumes."""
    first.await_ready()
    await_true("the tokens", partial(kubelet.api.get, "secret", f"{release}-agent-token"))
    for pod in kubelet.pods:
        pod.update_volumes()


def join_without_cluster_dns(kubelet: Kubelet, signer: Pod, token: str) -> str:
    """Returns the error of `join` on a VM that reaches the signer's address."""
    add_host("vm", "192.0.2.250")
    home = kubelet.directory / "vm"
    home.mkdir()
    home.chmod(0o777)
    command = kubelet.image.command(
        [
            "verdigris",
            "join",
            token,
            "--via",
            signer.ip,
            "--timeout=1s",
            "--no-start",
            "-c",
            "c.toml",
        ],
        hostname="vm",
        network="vm",
        mounts=[Mount(home, "/tmp", is_writable=True)],
        variables={},
    )
    result = processes.run(command)
    assert result.returncode == 1, result.stdout
    return result.stdout


def test_cluster_survives_the_loss_of_volumes(api: ApiServer, kubelet: Kubelet) -> None:
    values = {
        "signers": {"replicas": 2},
        "config": '[discovery]\nnode_meta = ["site=test"]',
        "schema": {"items.sql": "CREATE TABLE items (id INTEGER NOT NULL PRIMARY KEY);"},
    }
    api.install("vd", values)
    signers, agents = api.get("statefulset", "vd-signer"), api.get("daemonset", "vd-agent")
    first, second = (kubelet.create_pod(signers, f"vd-signer-{i}") for i in range(2))
    kept, lost = (kubelet.create_pod(agents, name) for name in ("worker-a", "worker-b"))

    distribute_tokens(kubelet, first, "vd")
    for pod in kubelet.pods:
        pod.await_ready()

    token = first.exec("verdigris", "user", "add", "app", "--role=read", "--register").split()[-1]
    assert register(kept, "web", "198.51.100.1", token="") == 403
    await_equal(partial(register, kept, "web", "198.51.100.1", token), 200)
    await_equal(partial(lookup, lost, "web"), ["198.51.100.1"])
    lost.exec("verdigris", "exec", "INSERT INTO items VALUES (7)")
    select = ("verdigris", "query", "SELECT id FROM items")
    await_equal(lambda: second.exec(*select).split(), ["7"])
    original = authority(first)

    # The running nodes apply a changed schema.
    schema = "CREATE TABLE items (id INTEGER NOT NULL PRIMARY KEY, name TEXT);"
    values["schema"] = {"items.sql": schema}
    api.install("vd", values)
    for pod in kubelet.pods:
        pod.update_volumes()
    columns = ("verdigris", "query", "SELECT name FROM pragma_table_info('items')")
    await_equal(lambda: kept.exec(*columns).split(), ["id", "name"])

    # An agent returns without its volume while the signer that created the tokens is down.
    for pod in first, lost:
        pod.delete()
        kubelet.delete_volume(pod.name)
    lost = kubelet.create_pod(agents, lost.name)
    lost.await_ready()
    assert lookup(lost, "web") == ["198.51.100.1"]

    # That signer joins instead of creating a second cluster. The other keeps its volume.
    first = kubelet.create_pod(signers, first.name)
    first.await_ready()
    assert authority(first) == original
    assert first.exec(*select).split() == ["7"]

    # Only the new signer is up when a Kubernetes node returns with its volume on a new address.
    for pod in second, kept:
        pod.delete()
    kept = kubelet.create_pod(agents, kept.name)
    kept.await_ready()
    second = kubelet.create_pod(signers, second.name)
    second.await_ready()
    await_equal(partial(lookup, lost, "web"), ["198.51.100.1"])
    nodes = "SELECT name, address, meta ->> 'site' FROM discovery_nodes ORDER BY name"
    await_equal(
        lambda: second.exec("verdigris", "query", nodes).split(),
        [f"{pod.name}|{pod.ip}|test" for pod in (first, second, kept, lost)],
    )

    # A revoked agent stops, and does not use its token. The message's advice readmits it.
    second.exec("verdigris", "node", "revoke", kept.name)
    assert kept.restart() == 1
    assert "delete the pod's volume or host directory" in kept.log.read_text().splitlines()[-1]
    kept.delete()
    kubelet.delete_volume(kept.name)
    kubelet.create_pod(agents, kept.name).await_ready()


@pytest.mark.slow
def test_agents_of_another_release_join_a_cluster_that_is_lost_and_restored(
    api: ApiServer, kubelet: Kubelet
) -> None:
    def start_signer(**more: object) -> Pod:
        signers = {
            "config": 'backup.folder = "/backups"',
            "extraVolumes": [{"name": "backups", "persistentVolumeClaim": {"claimName": "nfs"}}],
            "extraVolumeMounts": [{"name": "backups", "mountPath": "/backups"}],
        }
        api.install("hub", {"signers": signers | more, "schema": schema})
        pod = kubelet.create_pod(api.get("statefulset", "hub-signer"), "hub-signer-0")
        distribute_tokens(kubelet, pod, "hub")
        return pod

    schema = {"items.sql": "CREATE TABLE items (id INTEGER NOT NULL PRIMARY KEY);"}
    select = ("verdigris", "query", "SELECT id FROM items")
    signer = start_signer()
    error = join_without_cluster_dns(kubelet, signer, signer.exec("cat", "/agent-token/token"))
    assert "svc.cluster.local, which this host cannot resolve" in error
    own_token = {"tokenSecret": "hub-agent-token"}
    api.install("edge", {"signers": {"replicas": 0}, "agents": own_token, "schema": schema})
    assert not api.get("statefulset", "edge-signer")
    agents = api.get("daemonset", "edge-agent")
    agent = kubelet.create_pod(agents, "worker")
    agent.await_ready()
    agent.exec("verdigris", "exec", "INSERT INTO items VALUES (7)")
    await_equal(lambda: signer.exec(*select).split(), ["7"])
    await_true("a scheduled backup", lambda: "state-hub-signer-0" in signer.exec("ls", "/backups"))
    signer.exec("verdigris", "backup", "/backups/last.db")

    api.run("helm", "uninstall", "hub")
    api.run("kubectl", "delete", "secret", "hub-signer-token", "hub-agent-token")
    signer.delete()
    kubelet.delete_volume(f"{signer.name}/state")
    start_signer(restore={"backup": "/backups/last.db", "unverifiedUsers": "keep"})

    await_equal(partial(agent.passes, "readinessProbe"), False)
    agent.delete()
    assert "another cluster" in kubelet.create_pod(agents, agent.name).await_failure()
    kubelet.delete_volume(agent.name)
    agent = kubelet.create_pod(agents, agent.name)
    agent.await_ready()
    assert agent.exec(*select).split() == ["7"]

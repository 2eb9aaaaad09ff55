"""Installs examples/kubernetes on an API server, and runs its pods."""

import json
import re
from functools import partial
from http.client import HTTPConnection

import dns.message
import dns.query
import pytest

from harness.launchers import REPOSITORY
from harness.waiting import await_equal
from kubernetes.apiserver import ApiServer
from kubernetes.kubelet import Kubelet, Pod

CHART = REPOSITORY / "examples/kubernetes"
IMAGE = "--set=image=verdigris:test"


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


def test_api_server_accepts_the_defaults(api: ApiServer) -> None:
    api.run("helm", "lint", "--strict", CHART, IMAGE)
    manifests = api.run("helm", "template", "defaults", CHART, IMAGE)
    strict = ["--dry-run=server", "--validate=strict", "--warnings-as-errors"]
    assert "daemonset" in api.run("kubectl", "create", *strict, "-f", "-", stdin=manifests)


@pytest.mark.parametrize(
    "setting", ["image=", "signers.replicas=1", "consulApiAnonymous=auto", "architectures={x86}"]
)
def test_helm_rejects_an_unusable_value(api: ApiServer, setting: str) -> None:
    result = api.try_run("helm", "template", CHART, IMAGE, "--set", setting)
    assert result.returncode != 0
    assert re.split("[.=]", setting)[0] in result.stderr


def test_upgrade_restarts_the_pods_only_for_settings_that_may_need_it(api: ApiServer) -> None:
    def templates() -> list[object]:
        workloads = api.get("statefulset", "up-signer"), api.get("daemonset", "up-agent")
        return [each["spec"]["template"] for each in workloads]

    api.run("helm", "install", "up", CHART, IMAGE, "--set=consulApiAnonymous=write")
    upgrade = ("helm", "upgrade", "up", CHART, "--reuse-values")
    before = templates()
    api.run(*upgrade, "--set", "config=# changed")
    assert all(old != new for old, new in zip(before, templates(), strict=True))

    before = templates()
    api.run(*upgrade, "--set", r"consulApiAnonymous=none,schema.a\.sql=-- changed")
    assert templates() == before
    assert "cannot change" in api.try_run(*upgrade, "--set", "ports.gossip=9000").stderr


def test_pods_require_an_architecture_of_the_image(api: ApiServer) -> None:
    api.run("helm", "install", "arm", CHART, IMAGE, "--set=architectures={arm64}")
    for workload in api.get("statefulset", "arm-signer"), api.get("daemonset", "arm-agent"):
        affinity = workload["spec"]["template"]["spec"]["affinity"]["nodeAffinity"]
        [term] = affinity["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"]
        assert term["matchExpressions"] == [
            {"key": "kubernetes.io/arch", "operator": "In", "values": ["arm64"]}
        ]


def test_only_the_signers_get_their_variables(api: ApiServer) -> None:
    variable = "--set=signers.env[0].name=VERDIGRIS__BACKUP__S3__BUCKET"
    for file, count in ("signers", 1), ("agents", 0):
        text = api.run("helm", "template", CHART, IMAGE, variable, "-s", f"templates/{file}.yaml")
        assert text.count("VERDIGRIS__BACKUP__S3__BUCKET") == count


def test_service_keeps_an_agent_that_is_not_ready(api: ApiServer) -> None:
    api.run("helm", "install", "dns", CHART, IMAGE)
    assert api.get("service", "dns")["spec"]["publishNotReadyAddresses"]


def test_cluster_survives_the_loss_of_volumes(api: ApiServer, kubelet: Kubelet) -> None:
    values = {
        "signers": {"replicas": 2},
        "config": '[discovery]\nnode_meta = ["site=test"]',
        "schema": {"items.sql": "CREATE TABLE items (id INTEGER NOT NULL PRIMARY KEY);"},
    }
    notes = api.run("helm", "install", "vd", CHART, IMAGE, "-f", "-", stdin=json.dumps(values))
    signers, agents = api.get("statefulset", "vd-signer"), api.get("daemonset", "vd-agent")
    first, second = (kubelet.create_pod(signers, f"vd-signer-{i}") for i in range(2))
    kept, lost = (kubelet.create_pod(agents, name) for name in ("worker-a", "worker-b"))

    # The steps that Helm prints after the installation.
    first.await_ready()
    steps = re.findall(r" -- (verdigris .*)\) &&\n.* \| (kubectl .*)", notes)
    assert len(steps) == 2
    for create_token, create_secret in steps:
        api.run(*create_secret.split(), stdin=first.exec(*create_token.split()))
    for pod in kubelet.pods:
        pod.update_volumes()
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
    api.run("helm", "upgrade", "vd", CHART, IMAGE, "-f", "-", stdin=json.dumps(values))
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

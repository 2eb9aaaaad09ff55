"""Checks what the chart's values do to the objects on an API server."""

import json
import re
from pathlib import Path

import pytest

from harness.launchers import COMMITS, PREVIOUS_VERSION, REPOSITORY
from harness.waiting import await_true
from kubernetes.apiserver import CHART, IMAGE, ApiServer

REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution"


def test_api_server_accepts_the_defaults(api: ApiServer) -> None:
    api.run("helm", "lint", "--strict", CHART, IMAGE)
    manifests = api.run("helm", "template", "defaults", CHART, IMAGE)
    strict = ["--dry-run=server", "--validate=strict", "--warnings-as-errors"]
    assert "daemonset" in api.run("kubectl", "create", *strict, "-f", "-", stdin=manifests)


@pytest.mark.parametrize(
    "setting",
    [
        "image=",
        "signers.replicas=1",
        "consulApiAnonymous=auto",
        "architectures={x86}",
        "signers.replicas=0",
        "agents.externalSigners={a:1}",
        "podAnnotations.a=b",
        "signers.storageClass=fast",
        "agents.host=a",
        "ports.http=8000",
    ],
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


def test_service_finds_its_ports_after_a_client_side_upgrade(api: ApiServer) -> None:
    """Helm 3 always patches on the client, and Helm 4 for the releases that Helm 3 installed."""
    for dns, consul in (8600, 8500), (8601, 8501), (8601, 8500), (8600, 8500):
        values = f"--set=ports.dns={dns},ports.consulApi={consul}"
        api.run("helm", "upgrade", "-i", "moved", CHART, IMAGE, "--server-side=false", values)

        [container] = api.get("daemonset", "moved-agent")["spec"]["template"]["spec"]["containers"]
        numbers = {(p["name"], p["protocol"]): p["containerPort"] for p in container["ports"]}
        served = api.get("service", "moved")["spec"]["ports"]
        assert [numbers.get((p["targetPort"], p["protocol"])) for p in served] == [dns, dns, consul]


def test_pods_require_an_architecture_of_the_image(api: ApiServer) -> None:
    api.run("helm", "install", "arm", CHART, IMAGE, "--set=architectures={arm64}")
    for workload in api.get("statefulset", "arm-signer"), api.get("daemonset", "arm-agent"):
        affinity = workload["spec"]["template"]["spec"]["affinity"]["nodeAffinity"]
        [term] = affinity[REQUIRED]["nodeSelectorTerms"]
        assert term["matchExpressions"] == [
            {"key": "kubernetes.io/arch", "operator": "In", "values": ["arm64"]}
        ]


def test_service_keeps_an_agent_that_is_not_ready(api: ApiServer) -> None:
    api.run("helm", "install", "dns", CHART, IMAGE)
    assert api.get("service", "dns")["spec"]["publishNotReadyAddresses"]


def test_each_component_gets_its_own_values(api: ApiServer) -> None:
    def values(word: str) -> dict[str, object]:
        zone = {"matchExpressions": [{"key": f"{word}-1", "operator": "Exists"}]}
        return {
            "affinity": {"nodeAffinity": {REQUIRED: {"nodeSelectorTerms": [zone, zone]}}},
            "serviceAccountName": f"{word}-2",
            "podAnnotations": {"a": f"{word}-3"},
            "podLabels": {"a": f"{word}-4"},
            "nodeSelector": {"a": f"{word}-5"},
            "tolerations": [{"key": f"{word}-6"}],
            "priorityClassName": f"{word}-7",
            "envFrom": [{"secretRef": {"name": f"{word}-8"}}],
            "extraVolumes": [{"name": "extra", "secret": {"secretName": f"{word}-9"}}],
            "extraVolumeMounts": [{"name": "extra", "mountPath": f"/{word}-10"}],
            "tokenSecret": f"{word}-11",
            "env": [{"name": "A", "value": f"{word}-12"}],
            "config": f"# {word}-13",
        }

    service = {"clusterIP": "198.51.100.10", "annotations": {"a": "b"}}
    api.install("own", {"signers": values("red"), "agents": values("blue"), "service": service})

    for word, kind, name in (
        ("red", "statefulset", "own-signer"),
        ("blue", "daemonset", "own-agent"),
    ):
        pod = api.get(kind, name)["spec"]["template"]
        settings = api.get("configmap", pod["spec"]["volumes"][0]["configMap"]["name"])
        text = json.dumps([pod, settings["data"]])
        assert set(re.findall(r"(?:red|blue)-\d+", text)) == {f"{word}-{n}" for n in range(1, 14)}
        assert text.count("kubernetes.io/arch") == 2
        assert not pod["spec"]["automountServiceAccountToken"]
    assert not api.get("role", "own-join-tokens")
    assert api.get("service", "own")["spec"]["clusterIP"] == service["clusterIP"]
    assert api.get("service", "own")["metadata"]["annotations"]["a"] == "b"


def test_signers_can_write_only_the_secrets_of_their_tokens(api: ApiServer) -> None:
    def may_apply(name: str) -> bool:
        secret = json.dumps({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name}})
        command = ("kubectl", account, "apply", "--server-side", "--validate=false", "-f", "-")
        return api.try_run(*command, stdin=secret).returncode == 0

    account = "--as=system:serviceaccount:default:rbac-signer"
    api.install("rbac", {})
    await_true("the role to apply", lambda: may_apply("rbac-agent-token"))
    assert not may_apply("other")
    assert "forbidden" in api.try_run("kubectl", account, "create", "secret", "generic", "a").stderr


@pytest.mark.slow  # It needs the Git history.
def test_upgrade_works_with_the_values_of_the_previous_chart(
    api: ApiServer, tmp_path: Path
) -> None:
    previous = tmp_path / "previous.tgz"
    tree = f"{COMMITS[PREVIOUS_VERSION]}:examples/kubernetes"
    api.run("git", "-C", REPOSITORY, "archive", "--prefix=verdigris/", "-o", previous, tree)
    api.run("helm", "install", "old", previous, IMAGE)
    api.run("helm", "upgrade", "old", CHART, "--reuse-values")
    assert api.get("role", "old-join-tokens")
    api.run("helm", "rollback", "old")

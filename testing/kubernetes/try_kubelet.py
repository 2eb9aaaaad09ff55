"""The chart under a real kubelet. Only `build/try-release --kubelet` runs these tests."""

import json
import os
import re
import shutil
import signal
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from harness.processes import Process, output
from harness.waiting import await_equal, await_true
from kubernetes import emulated
from kubernetes.apiserver import CHART, ApiServer
from kubernetes.containers import Image, Mount, add_host
from platforms.guest import STEP_SECONDS, Guest

TIMEOUT = f"--timeout={STEP_SECONDS}s"

# C2 and the interpreter would take most of the guest's time.
JAVA_OPTIONS = {
    "name": "VERDIGRIS_JAVA_OPTS",
    "value": "-XX:AOTMode=on -XX:TieredStopAtLevel=1 -XX:Tier0InvokeNotifyFreqLog=7"
    " -XX:+UseSerialGC",
}


class Cluster:
    def __init__(self, api: ApiServer, guest: Guest, directory: Path) -> None:
        self.api = api
        self.guest = guest
        self._directory = directory
        # The only change to the chart: emulation makes a TLS handshake take seconds.
        self._chart = shutil.copytree(CHART, directory / "chart")
        helpers = self._chart / "templates/_helpers.tpl"
        helpers.write_text(re.sub(r"(period|timeout)Seconds: \d+", r"\g<0>0", helpers.read_text()))

    def helm(self, command: str, release: str, *settings: str) -> None:
        values = {
            "image": emulated.IMAGE,
            "service": {"clusterIP": emulated.SERVICE_IP},
            "signers": {"env": [JAVA_OPTIONS]},
            "agents": {"env": [JAVA_OPTIONS]},
        }
        options = ["--wait", TIMEOUT, "-f-", *(f"--set={each}" for each in settings)]
        self.api.run("helm", command, release, self._chart, *options, stdin=json.dumps(values))

    def kubectl(self, arguments: str, stdin: str = "") -> str:
        return self.api.run("kubectl", *arguments.split(), stdin=stdin)

    def await_address(self, name: str, address: str) -> None:
        """Asks from a pod, through the cluster's DNS server and the chart's Service."""
        lookup = f"kubectl exec app -- /busybox nslookup -type=a {name}.consul".split()
        await_true(name, lambda: f"Address: {address}\n" in self.api.try_run(*lookup).stdout)

    def add_volume(self, pod: str) -> None:
        self.guest.run(f"create the volume of {pod}", f"mkdir /srv/{pod}")
        anywhere = {"matchExpressions": [{"key": "kubernetes.io/os", "operator": "Exists"}]}
        spec = {
            "capacity": {"storage": "10Gi"},
            "accessModes": ["ReadWriteOnce"],
            "local": {"path": f"/srv/{pod}"},
            "claimRef": {"namespace": "default", "name": f"state-{pod}"},
            "nodeAffinity": {"required": {"nodeSelectorTerms": [anywhere]}},
        }
        volume = {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": pod}}
        self.kubectl("create -f -", json.dumps(volume | {"spec": spec}))

    def uninstall(self, release: str) -> None:
        self.api.run("helm", "uninstall", release, "--wait", "--cascade=foreground", TIMEOUT)
        assert self.kubectl("get pods -o name").split() == ["pod/app"]

    @contextmanager
    def step(self, title: str) -> Iterator[None]:
        begin = time.monotonic()
        try:
            yield
        except BaseException:
            logs = "logs -l app.kubernetes.io/name --all-containers --prefix --tail=200"
            for name, arguments in {"events": "events", "pods": f"{logs} --ignore-errors"}.items():
                printed = self.api.try_run("kubectl", *arguments.split()).stdout
                (self._directory / f"{name}.log").write_text(printed)
            raise
        print(f"try-release: {title}: passed in {time.monotonic() - begin:.0f} s", flush=True)


class Vm:
    """A host outside Kubernetes."""

    def __init__(self, image: Image, home: Path, address: str) -> None:
        self.address = address
        self._image = image
        self._home = home
        add_host(home.name, address)
        home.mkdir()
        home.chmod(0o777)

    def _command(self, *arguments: str) -> list[str]:
        return self._image.command(
            ["verdigris", "-c", "config.toml", *arguments],
            hostname=self._home.name,
            network=self._home.name,
            mounts=[Mount(self._home, "/tmp", is_writable=True)],
            variables={},
        )

    def run(self, *arguments: str) -> str:
        return output(self._command(*arguments))

    @contextmanager
    def running(self) -> Iterator[None]:
        self.run("init", "--advertise", self.address, "--no-start")
        node = Process(self._command("agent"), self._home / "agent.log", start_new_session=True)
        try:
            node.await_output("ready actor=")
            yield
        finally:
            os.killpg(node.pid, signal.SIGKILL)  # Bubblewrap passes no signal on.
            node.wait()


@pytest.fixture(scope="module")
def cluster(image: Image, directory: Path) -> Iterator[Cluster]:
    with emulated.emulated_cluster(directory) as (api, guest):
        created = Cluster(api, guest, directory)
        created.kubectl(f"run app --image {emulated.BUSYBOX}")
        yield created


def test_agents_join_a_cluster_of_vms(cluster: Cluster, image: Image, directory: Path) -> None:
    vm = Vm(image, directory / "vm", "192.0.2.20")
    settings = "signers.replicas=0", "agents.tokenSecret=vm-cluster"
    with vm.running():
        vm.run("service", "register", "--name=db", "--port=5432")
        printed = vm.run("join-token", "create", "--uses=unlimited", "--ttl=unlimited")
        token = max(printed.split(), key=len)
        cluster.kubectl("create secret generic vm-cluster --from-file=token=/dev/stdin", token)

        with cluster.step("install agents, and resolve a VM's service"):
            cluster.helm("install", "edge", *settings)
            cluster.await_address("db.service", vm.address)
        with cluster.step("delete the agent's pod"):
            cluster.kubectl("delete pods -l app.kubernetes.io/component=agent")
            cluster.kubectl(f"rollout status daemonset/edge-agent {TIMEOUT}")
            cluster.await_address("db.service", vm.address)
        with cluster.step("upgrade"):
            cluster.helm("upgrade", "edge", *settings, 'config=discovery.node_meta = ["rack=7"]')
            query = "SELECT name FROM discovery_nodes WHERE meta ->> 'rack' = '7'"
            await_equal(lambda: vm.run("query", query).split(), ["guest"])
            cluster.await_address("db.service", vm.address)
        with cluster.step("uninstall the agents"):
            cluster.uninstall("edge")


def test_signers_and_agents_are_installed_without_a_manual_step(cluster: Cluster) -> None:
    """Three idle nodes use all of the emulated CPU, so this case replaces none of them."""
    for number in range(2):
        cluster.add_volume(f"vd-signer-{number}")
    with cluster.step("install signers and agents, and resolve a signer"):
        cluster.helm("install", "vd", "signers.replicas=2")
        address = cluster.kubectl("get pod vd-signer-0 -o jsonpath={.status.podIP}")
        cluster.await_address("vd-signer-0.node", address)
    with cluster.step("uninstall"):
        cluster.uninstall("vd")

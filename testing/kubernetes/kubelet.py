"""Runs the containers of a pod specification in namespaces, in place of a kubelet.

A container's root has this machine's /usr and the distribution under test, laid out as in the
Containerfile. One hosts file stands in for the cluster's DNS.
"""

import base64
import os
import re
import shutil
import signal
import ssl
import subprocess
from contextlib import suppress
from functools import cache
from http.client import HTTPSConnection
from pathlib import Path
from typing import Any

from apiserver import ApiServer
from harness import launchers
from harness.waiting import TIMEOUT_SECONDS, await_true

Json = dict[str, Any]


def ip(arguments: str) -> None:
    subprocess.run(["ip", *arguments.split()], check=True)


def _mount(source: Path, target: str | Path, is_writable: bool = False) -> list[str]:
    """Creates the parent directory explicitly, because only root could enter an implicit one."""
    bind = "--bind" if is_writable else "--ro-bind"
    return ["--dir", str(Path(target).parent), bind, str(source), str(target)]


@cache
def _image() -> list[str]:
    """Returns the options with which bubblewrap builds a container's root and environment."""
    launcher = launchers.current().resolve()
    subprocess.run([launcher, "--version"], check=True, capture_output=True)  # records the cache
    java = subprocess.check_output([launcher.parent / "find-jdk", "--runtime"], text=True).strip()
    options = ["--proc", "/proc", "--dev", "/dev", "--symlink", "/run", "/var/run", "--clearenv"]
    system = [Path("/usr"), Path("/bin"), *Path("/").glob("lib*"), *Path("/etc").glob("java*")]
    for path in *system, Path(java), launcher.parents[1]:
        options += _mount(path, path)
    options += ["--setenv", "PATH", f"{launcher.parent}:/usr/bin:/bin"]
    options += ["--setenv", "HOME", "/var/lib/verdigris", "--setenv", "VERDIGRIS_JAVA_HOME", java]
    return options


class Kubelet:
    """The network and the shared files of all pods."""

    def __init__(self, api: ApiServer, directory: Path) -> None:
        self.api = api
        self.directory = directory
        self.pods: list[Pod] = []
        self.etc = {
            "passwd": "root:x:0:0::/:\nverdigris:x:999:999::/var/lib/verdigris:\n",
            "group": "root:x:0:\nverdigris:x:999:\n",
            "nsswitch.conf": "hosts: files\n",
            "host.conf": "multi on\n",
            "hosts": "",
        }
        for name, text in self.etc.items():
            (directory / name).write_text(text)
        ip("link add pods type bridge")
        ip("address add 192.0.2.1/24 dev pods")
        ip("link set pods up")

    def create_pod(self, workload: Json, name: str) -> "Pod":
        """Creates a pod with a new address, and with the volume of an earlier one of its name.

        `name` is that of a StatefulSet's pod, or of the Kubernetes node for a DaemonSet.
        """
        pod = Pod(self, workload, name, number=len(self.pods) + 2)
        self.pods.append(pod)
        self.update_dns()
        return pod

    def update_dns(self) -> None:
        lines = ["127.0.0.1 localhost\n"]
        for pod in self.pods:
            service = pod.workload["spec"].get("serviceName")
            if service and not pod.is_deleted:
                domain = f"{service}.default.svc.cluster.local"
                lines.append(f"{pod.ip} {pod.name}.{domain} {domain}\n")
        (self.directory / "hosts").write_text("".join(lines))

    def delete_volume(self, name: str) -> None:
        shutil.rmtree(self.directory / "volumes" / name)


class Pod:
    def __init__(self, kubelet: Kubelet, workload: Json, name: str, number: int) -> None:
        self.kubelet = kubelet
        self.workload = workload
        self.name = name
        self.spec: Json = workload["spec"]["template"]["spec"]
        self.main: Json = self.spec["containers"][0]
        self.is_deleted = False
        self._namespace = f"pod{number}"
        self._directory = kubelet.directory / self._namespace
        self._directory.mkdir()
        self.log = self._directory / "log"
        self._pending: list[Json] = [*self.spec["initContainers"], self.main]
        self._process: subprocess.Popen[bytes] | None = None
        ip(f"netns add {self._namespace}")
        ip(f"link add {self._namespace} type veth peer eth0 netns {self._namespace}")
        ip(f"link set {self._namespace} master pods up")
        ip(f"-n {self._namespace} link set lo up")
        ip(f"-n {self._namespace} link set eth0 up")
        self.ip = f"192.0.2.{number}"
        ip(f"-n {self._namespace} address add {self.ip}/24 dev eth0")
        self._volumes = self._create_volumes()
        self.update_volumes()

    def _create_volumes(self) -> dict[str, Path]:
        claims = self.workload["spec"].get("volumeClaimTemplates", [])
        volumes = {}
        for volume in self.spec["volumes"] + [claim["metadata"] for claim in claims]:
            is_temporary = volume.keys() & {"emptyDir", "configMap", "secret"}
            base = (
                self._directory if is_temporary else self.kubelet.directory / "volumes" / self.name
            )
            path = volumes[volume["name"]] = base / volume["name"]
            path.mkdir(parents=True, exist_ok=True)
            if "hostPath" not in volume:
                os.chown(path, 0, self.spec["securityContext"]["fsGroup"])
                path.chmod(0o2775)
        return volumes

    def update_volumes(self) -> None:
        """Copies the current ConfigMaps and Secrets from the API server."""
        for volume in self.spec["volumes"]:
            files = {}
            if "configMap" in volume:
                source = self.kubelet.api.get("configmap", volume["configMap"]["name"])
                assert source, f"{volume} does not exist"
                files = {key: text.encode() for key, text in source.get("data", {}).items()}
            elif "secret" in volume:
                source = self.kubelet.api.get("secret", volume["secret"]["secretName"])
                assert source or volume["secret"].get("optional"), f"{volume} does not exist"
                files = {key: base64.b64decode(v) for key, v in source.get("data", {}).items()}
            for key, content in files.items():
                (self._directory / "next").write_bytes(content)
                (self._directory / "next").rename(self._volumes[volume["name"]] / key)

    def _environment(self, container: Json) -> dict[str, str]:
        fields = {"metadata.name": self.name, "spec.nodeName": self.name, "status.podIP": self.ip}
        variables: dict[str, str] = {}
        for each in container.get("env", []):
            variables[each["name"]] = (
                _expand(each["value"], variables)
                if "value" in each
                else fields[each["valueFrom"]["fieldRef"]["fieldPath"]]
            )
        return variables

    def _command(self, container: Json, command: list[str]) -> list[str]:
        options = ["--unshare-uts", "--hostname", self.name]
        for name in self.kubelet.etc:
            options += _mount(self.kubelet.directory / name, f"/etc/{name}")
        for mount in container["volumeMounts"]:
            volume = self._volumes[mount["name"]]
            source = volume / mount.get("subPath", "")
            if not source.exists():
                source.mkdir()
                source.chmod(volume.stat().st_mode)
            options += _mount(source, mount["mountPath"], is_writable=not mount.get("readOnly"))
        options += _image()  # after the volumes, because the distribution may be below /tmp
        for name, value in self._environment(container).items():
            options += ["--setenv", name, value]
        security = self.spec["securityContext"] | container["securityContext"]
        if security["readOnlyRootFilesystem"]:
            options += ["--remount-ro", "/"]
        added = "".join(f",+{each.lower()}" for each in security["capabilities"].get("add", []))
        user = f"--reuid {security['runAsUser']} --regid {security['runAsGroup']} --clear-groups"
        limits = f"--no-new-privs --inh-caps -all --bounding-set -all{added}"
        network = ["nsenter", f"--net=/run/netns/{self._namespace}"]
        return [*network, "bwrap", *options, "setpriv", *f"{user} {limits}".split(), *command]

    def advance(self) -> None:
        """Starts the next container if the previous one has finished. None may fail."""
        if self._process:
            status = self._process.poll()
            if status is None:
                return
            assert status == 0 and self._pending, f"a container of {self.name} exited: {status}"
        container = self._pending.pop(0)
        variables = self._environment(container)
        words = [
            _expand(each, variables) for each in container["command"] + container.get("args", [])
        ]
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(
                self._command(container, words),
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )

    def port(self, name: str) -> int:
        return next(int(p["containerPort"]) for p in self.main["ports"] if p["name"] == name)

    def passes(self, probe: str) -> bool:
        """Sends a probe as a kubelet does: without a token, and without verifying the server."""
        request = self.main[probe]["httpGet"]
        assert request["scheme"] == "HTTPS"
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
        connection = HTTPSConnection(
            self.ip, self.port(request["port"]), timeout=5, context=context
        )
        try:
            connection.request("GET", request["path"])
            return connection.getresponse().status == 200
        finally:
            connection.close()

    def await_ready(self) -> None:
        """Keeps all pods starting until this one passes its probes."""

        def is_ready() -> bool:
            for pod in self.kubelet.pods:
                if not pod.is_deleted:
                    pod.advance()
            return all(map(self.passes, ["startupProbe", "livenessProbe", "readinessProbe"]))

        await_true(f"{self.name} to be ready", is_ready)

    def exec(self, *command: str) -> str:
        """Does what `kubectl exec` does."""
        return subprocess.check_output(
            self._command(self.main, list(command)), text=True, timeout=TIMEOUT_SECONDS
        )

    def delete(self) -> None:
        """Kills the pod, as the failure of its host would."""
        if self._process and not self.is_deleted:
            with suppress(ProcessLookupError):
                os.killpg(self._process.pid, signal.SIGKILL)
            self._process.wait()
        self.is_deleted = True
        self.kubelet.update_dns()


def _expand(text: str, variables: dict[str, str]) -> str:
    """Replaces `$(NAME)` and `$$` as Kubernetes does."""
    return re.sub(
        r"\$\$|\$\((\w+)\)",
        lambda match: variables.get(match[1], match[0]) if match[1] else "$",
        text,
    )

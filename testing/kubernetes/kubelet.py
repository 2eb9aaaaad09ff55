"""Runs the containers of a pod specification in namespaces, in place of a kubelet.

One hosts file stands in for the cluster's DNS.
"""

import base64
import os
import re
import shutil
import signal
import ssl
import subprocess
from contextlib import suppress
from http.client import HTTPSConnection
from itertools import count
from pathlib import Path
from typing import Any

from harness.waiting import TIMEOUT_SECONDS, await_true
from kubernetes.apiserver import ApiServer
from kubernetes.containers import Image, Mount, add_host

Json = dict[str, Any]

_ACCOUNT_MOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
_numbers = count(2)  # A pod's network namespace and address last as long as the suite.


class Kubelet:
    """The network and the shared files of all pods."""

    def __init__(self, api: ApiServer, image: Image, directory: Path) -> None:
        self.api = api
        self.image = image
        self.directory = directory
        self.pods: list[Pod] = []

    def create_pod(self, workload: Json, name: str) -> Pod:
        """Creates a pod with a new address, and with the volume of an earlier one of its name.

        `name` is that of a StatefulSet's pod, or of the Kubernetes node for a DaemonSet.
        """
        pod = Pod(self, workload, name, next(_numbers))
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
        self.log = self._directory / f"{name}.log"
        self._pending: list[Json] = [*self.spec.get("initContainers", []), self.main]
        self._process: subprocess.Popen[bytes] | None = None
        self.ip = f"192.0.2.{number}"
        add_host(self._namespace, self.ip)
        self._volumes = self._create_volumes()
        self.update_volumes()
        self._account = self._mount_account() if self.spec["automountServiceAccountToken"] else []

    def _mount_account(self) -> list[Mount]:
        api, directory = self.kubelet.api, self._directory / "account"
        directory.mkdir()
        token = api.run("kubectl", "create", "token", self.spec["serviceAccountName"])
        (directory / "token").write_text(token)
        (directory / "namespace").write_text("default")
        shutil.copyfile(api.certificate, directory / "ca.crt")
        return [Mount(directory, _ACCOUNT_MOUNT)]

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
        variables = {"KUBERNETES_SERVICE_HOST": "192.0.2.1", "KUBERNETES_SERVICE_PORT": "6443"}
        for each in container.get("env", []):
            variables[each["name"]] = (
                _expand(each["value"], variables)
                if "value" in each
                else fields[each["valueFrom"]["fieldRef"]["fieldPath"]]
            )
        return variables

    def _command(self, container: Json, command: list[str]) -> list[str]:
        mounts = [Mount(self.kubelet.directory / "hosts", "/etc/hosts"), *self._account]
        for mount in container["volumeMounts"]:
            volume = self._volumes[mount["name"]]
            source = volume / mount.get("subPath", "")
            if not source.exists():
                source.mkdir()
                source.chmod(volume.stat().st_mode)
            mounts.append(Mount(source, mount["mountPath"], not mount.get("readOnly")))
        security = self.spec["securityContext"] | container["securityContext"]
        assert security["readOnlyRootFilesystem"]
        return self.kubelet.image.command(
            command,
            hostname=self.name,
            network=self._namespace,
            mounts=mounts,
            variables=self._environment(container),
            user=f"{security['runAsUser']}:{security['runAsGroup']}",
            capabilities=security["capabilities"].get("add", []),
        )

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

    def await_failure(self) -> str:
        """Runs the init containers until one fails, and returns the pod's log."""
        while not self._process or self._process.wait(TIMEOUT_SECONDS) == 0:
            assert len(self._pending) > 1, f"the init containers of {self.name} have succeeded"
            self.advance()
        self.delete()
        return self.log.read_text()

    def restart(self) -> int:
        """Waits for the main container to exit, runs it again, and returns that run's status."""
        assert self._process
        self._process.wait(TIMEOUT_SECONDS)
        self._process, self._pending = None, [self.main]
        self.advance()
        assert self._process
        return int(self._process.wait(TIMEOUT_SECONDS))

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

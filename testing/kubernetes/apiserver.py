"""A real Kubernetes API server, without controllers or kubelets."""

import json
import os
import secrets
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from harness.launchers import REPOSITORY
from harness.waiting import TIMEOUT_SECONDS, await_true

CHART = REPOSITORY / "examples/kubernetes"
IMAGE = "--set=image=verdigris:test"


class ApiServer:
    """Runs kubectl and helm against the server."""

    def __init__(self, directory: Path) -> None:
        self.certificate = directory / "certs/apiserver.crt"
        self.timeout_seconds = TIMEOUT_SECONDS
        self._environment = {
            "PATH": os.environ["PATH"],
            "HOME": str(directory),
            "KUBECONFIG": str(directory / "kubeconfig"),
        }

    def try_run(self, *command: str | Path, stdin: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            command,
            env=self._environment,
            input=stdin,
            capture_output=True,
            text=True,
            timeout=self.timeout_seconds,
            check=False,
        )

    def run(self, *command: str | Path, stdin: str = "") -> str:
        result = self.try_run(*command, stdin=stdin)
        assert result.returncode == 0, f"{command} failed:\n{result.stdout}{result.stderr}"
        return result.stdout

    def install(self, release: str, values: object) -> None:
        """Installs or upgrades the chart."""
        self.run("helm", "upgrade", "-i", release, CHART, IMAGE, "-f-", stdin=json.dumps(values))

    def get(self, kind: str, name: str) -> dict[str, Any]:
        """Returns an object with the server's defaults, or nothing if it does not exist."""
        text = self.run("kubectl", "get", kind, name, "--ignore-not-found", "-o", "json")
        return dict(json.loads(text or "{}"))


@contextmanager
def running_api_server(directory: Path) -> Iterator[ApiServer]:
    """The ports are fixed, because the suite has its own network namespace."""
    token = secrets.token_hex()
    (directory / "tokens.csv").write_text(f"{token},admin,admin,system:masters\n")
    cluster = {"server": "https://localhost:6443", "certificate-authority": "certs/apiserver.crt"}
    config = {
        "clusters": [{"name": "test", "cluster": cluster}],
        "users": [{"name": "test", "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "current-context": "test",
    }
    (directory / "kubeconfig").write_text(json.dumps(config))
    api = ApiServer(directory)
    api.run("openssl", "genrsa", "-out", directory / "accounts.key", "2048")
    commands = [
        "etcd --data-dir etcd",
        "kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certs"
        " --advertise-address 192.0.2.1 --authorization-mode RBAC"
        " --kubelet-preferred-address-types InternalIP"
        " --service-cluster-ip-range 198.51.100.0/24 --token-auth-file tokens.csv"
        " --service-account-issuer test --service-account-key-file accounts.key"
        " --service-account-signing-key-file accounts.key",
    ]
    with (directory / "api.log").open("wb") as log:
        processes = [
            subprocess.Popen(each.split(), cwd=directory, stdout=log, stderr=log)
            for each in commands
        ]
    try:

        def is_ready() -> bool:
            assert all(each.poll() is None for each in processes), Path(log.name).read_text()
            return api.try_run("kubectl", "get", "namespace", "default").returncode == 0

        await_true("the API server", is_ready)
        yield api
    finally:
        for process in processes:
            process.kill()
            process.wait()

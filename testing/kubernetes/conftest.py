"""Provides the image, the network, the API server and the stand-in for the kubelets."""

from collections.abc import Iterator
from pathlib import Path
from tempfile import mkdtemp

import pytest

from harness.workspaces import workspace
from kubernetes.apiserver import ApiServer, running_api_server
from kubernetes.containers import Image, ip
from kubernetes.kubelet import Kubelet


@pytest.fixture(scope="session")
def directory() -> Iterator[Path]:
    """This directory is open to the containers' user."""
    with workspace("containers") as created:
        created.chmod(0o755)
        yield created


@pytest.fixture(scope="session")
def image(directory: Path) -> Image:
    ip("link add hosts type bridge")
    ip("address add 192.0.2.1/24 dev hosts")
    ip("link set hosts up")
    return Image(directory)


@pytest.fixture(scope="session")
def api() -> Iterator[ApiServer]:
    with workspace("api") as directory, running_api_server(directory) as server:
        yield server


@pytest.fixture
def kubelet(api: ApiServer, image: Image, directory: Path) -> Iterator[Kubelet]:
    pods = Path(mkdtemp(prefix="pods-", dir=directory))
    pods.chmod(0o755)
    created = Kubelet(api, image, pods)
    yield created
    for pod in created.pods:
        pod.delete()

"""Provides the image, the network, the API server and the stand-in for the kubelets."""

from collections.abc import Iterator
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from apiserver import ApiServer, running_api_server
from containers import Image, ip
from kubelet import Kubelet


@pytest.fixture(scope="session")
def directory() -> Iterator[Path]:
    """Unlike pytest's own directories, this one is open to the containers' user."""
    with TemporaryDirectory(prefix="containers-") as name:
        Path(name).chmod(0o755)
        yield Path(name)


@pytest.fixture(scope="session")
def image(directory: Path) -> Image:
    ip("link add hosts type bridge")
    ip("address add 192.0.2.1/24 dev hosts")
    ip("link set hosts up")
    return Image(directory)


@pytest.fixture(scope="session")
def api(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ApiServer]:
    with running_api_server(tmp_path_factory.mktemp("api")) as server:
        yield server


@pytest.fixture
def kubelet(api: ApiServer, image: Image, directory: Path) -> Iterator[Kubelet]:
    (directory / "pods").mkdir()
    created = Kubelet(api, image, directory / "pods")
    yield created
    for pod in created.pods:
        pod.delete()
        if pod.log.exists():
            print(f"--- {pod.name} at {pod.ip}", *pod.log.read_text().splitlines()[-30:], sep="\n")

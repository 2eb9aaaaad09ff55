"""Provides the API server and the stand-in for the kubelets."""

from collections.abc import Iterator

import pytest

from apiserver import ApiServer, running_api_server
from kubelet import Kubelet


@pytest.fixture(scope="session")
def api(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ApiServer]:
    with running_api_server(tmp_path_factory.mktemp("api")) as server:
        yield server


@pytest.fixture
def kubelet(api: ApiServer, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Kubelet]:
    created = Kubelet(api, tmp_path_factory.mktemp("pods"))
    yield created
    for pod in created.pods:
        pod.delete()
        if pod.log.exists():
            print(f"--- {pod.name} at {pod.ip}", *pod.log.read_text().splitlines()[-30:], sep="\n")

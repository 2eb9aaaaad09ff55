"""Consul's Go client. The cases are in go/main.go."""

import pytest

from discovery.support import tools
from discovery.support.cluster import Cluster
from harness.processes import output


@pytest.mark.parametrize(
    "case",
    [
        "register",
        "maintenance",
        "kv",
        # Consul 1.7 rejects ExposedPort, which this version of the client always sends.
        pytest.param("external", marks=pytest.mark.verdigris_only),
        pytest.param("lock", marks=pytest.mark.verdigris_only),
    ],
)
def test_go_client(cluster: Cluster, case: str) -> None:
    client = tools.go("verdigris.dev/testing/discovery")
    output([client, case, cluster.first.address, cluster.second.address])

"""Runs each case against Verdigris and, unless it is marked `verdigris_only`, against Consul."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from discovery.support.cluster import Agent, Cluster, ConsulAgent, VerdigrisAgent
from harness.workspaces import workspace

AGENT_TYPES: dict[str, type[Agent]] = {"verdigris": VerdigrisAgent, "consul": ConsulAgent}


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--server", choices=list(AGENT_TYPES), help="run against this server only")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    def applies(item: pytest.Item) -> bool:
        if not item.path.is_relative_to(Path(__file__).parent):
            return True
        assert isinstance(item, pytest.Function)
        server = item.callspec.params["server"]
        is_excluded = server == "consul" and item.get_closest_marker("verdigris_only")
        return not is_excluded and config.getoption("server") in (None, server)

    items[:] = filter(applies, items)


@pytest.fixture(
    scope="session", params=["verdigris", pytest.param("consul", marks=pytest.mark.slow)]
)
def server(request: pytest.FixtureRequest) -> str:
    """The server under test: "verdigris" or "consul"."""
    return str(request.param)


@contextmanager
def _unstarted_cluster(server: str) -> Iterator[Cluster]:
    with (
        workspace("discovery") as directory,
        Cluster(AGENT_TYPES[server], directory) as cluster,
    ):
        yield cluster


@pytest.fixture
def directory(server: str, tmp_path: Path) -> Path:
    """A directory for a case that starts its own servers."""
    return tmp_path


@pytest.fixture(scope="session")
def shared_cluster(server: str) -> Iterator[Cluster]:
    with _unstarted_cluster(server) as cluster:
        cluster.start()
        yield cluster


@pytest.fixture
def cluster(shared_cluster: Cluster) -> Iterator[Cluster]:
    """Two running agents without registrations. A case must leave both running."""
    yield shared_cluster
    shared_cluster.reset()


@pytest.fixture
def own_cluster(server: str) -> Iterator[Cluster]:
    """A cluster that the case starts itself, and whose agents it may stop."""
    with _unstarted_cluster(server) as cluster:
        yield cluster

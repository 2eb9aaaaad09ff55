"""Runs each case against Verdigris and, unless it is marked `verdigris_only`, against Consul."""

import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from harness.cluster import Agent, Cluster, ConsulAgent, VerdigrisAgent

AGENT_TYPES: dict[str, type[Agent]] = {"verdigris": VerdigrisAgent, "consul": ConsulAgent}


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--server", choices=list(AGENT_TYPES), help="run against this server only")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    def applies(item: pytest.Item) -> bool:
        assert isinstance(item, pytest.Function)
        server = item.callspec.params["server"]
        is_excluded = server == "consul" and item.get_closest_marker("verdigris_only")
        return not is_excluded and config.getoption("server") in (None, server)

    items[:] = filter(applies, items)


def pytest_unconfigure(config: pytest.Config) -> None:
    reporter = config.pluginmanager.get_plugin("terminalreporter")
    if reporter is not None and reporter.stats:
        failed = {
            each.nodeid for kind in ("failed", "error") for each in reporter.stats.get(kind, [])
        }
        passed = {each.nodeid for each in reporter.stats.get("passed", [])} - failed
        reporter.write_line(f"{len(passed)} passed, {len(failed)} failed")


@pytest.fixture(scope="session", params=list(AGENT_TYPES))
def server(request: pytest.FixtureRequest) -> str:
    """The server under test: "verdigris" or "consul"."""
    return str(request.param)


@contextmanager
def _unstarted_cluster(server: str) -> Iterator[Cluster]:
    # pytest's own temporary paths are too long for a Unix socket.
    with (
        tempfile.TemporaryDirectory(prefix="discovery-") as directory,
        Cluster(AGENT_TYPES[server], Path(directory)) as cluster,
    ):
        yield cluster


@pytest.fixture
def directory(server: str) -> Iterator[Path]:
    """A temporary directory whose path is short enough for a Unix socket."""
    with tempfile.TemporaryDirectory(prefix="discovery-") as path:
        yield Path(path)


@pytest.fixture(scope="session")
def shared_cluster(server: str) -> Iterator[Cluster]:
    with _unstarted_cluster(server) as cluster:
        cluster.start()
        yield cluster


@pytest.fixture
def cluster(shared_cluster: Cluster) -> Iterator[Cluster]:
    """Two running agents without registrations. A case must leave both running."""
    yield shared_cluster
    shared_cluster.print_logs()
    shared_cluster.reset()


@pytest.fixture
def own_cluster(server: str) -> Iterator[Cluster]:
    """A cluster that the case starts itself, and whose agents it may stop."""
    with _unstarted_cluster(server) as cluster:
        yield cluster
        cluster.print_logs()

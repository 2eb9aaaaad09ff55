"""The pytest plugin: the common fixtures, the logs of failed tests, and the closing line."""

from collections.abc import Generator, Iterator
from contextlib import closing
from pathlib import Path

import pytest

from harness.cluster import Cluster, temporary_cluster
from harness.network import Network, private_network
from harness.wan import Wan
from harness.workspaces import keep_all_logs, workspace


@pytest.fixture
def cluster() -> Iterator[Cluster]:
    """A cluster without hosts; call `create`."""
    with temporary_cluster() as created:
        yield created


@pytest.fixture
def wan() -> Iterator[Wan]:
    """A network without delays, which can cut off a host that was attached to it."""
    with closing(Wan({})) as created:
        yield created


@pytest.fixture
def network() -> Iterator[Network]:
    """A switch between network namespaces, which needs root."""
    with closing(Network()) as created:
        yield created


@pytest.fixture
def network_namespace() -> Iterator[None]:
    """Runs the case in a network namespace with its own firewall, which needs root."""
    with private_network():
        yield


@pytest.fixture
def tmp_path() -> Iterator[Path]:
    """Replaces pytest's directory with a workspace."""
    with workspace("test") as directory:
        yield directory


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.failed:
        report.sections.append(("Kept logs", keep_all_logs()))
    return report


def pytest_unconfigure(config: pytest.Config) -> None:
    reporter = config.pluginmanager.get_plugin("terminalreporter")
    if reporter is not None and reporter.stats:
        failed = {
            each.nodeid for kind in ("failed", "error") for each in reporter.stats.get(kind, [])
        }
        passed = {each.nodeid for each in reporter.stats.get("passed", [])} - failed
        reporter.write_line(f"{len(passed)} passed, {len(failed)} failed")

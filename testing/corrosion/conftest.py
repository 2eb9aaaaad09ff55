"""Provides the `network` fixture, and prints the closing line."""

from collections.abc import Iterator
from contextlib import closing

import pytest

from harness.network import Network


def pytest_unconfigure(config: pytest.Config) -> None:
    reporter = config.pluginmanager.get_plugin("terminalreporter")
    if reporter is not None and reporter.stats:
        failed = {
            each.nodeid for kind in ("failed", "error") for each in reporter.stats.get(kind, [])
        }
        passed = {each.nodeid for each in reporter.stats.get("passed", [])} - failed
        reporter.write_line(f"{len(passed)} passed, {len(failed)} failed")


@pytest.fixture
def network() -> Iterator[Network]:
    with closing(Network()) as created:
        yield created

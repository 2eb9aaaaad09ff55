"""The guarantees of the harness itself. These cases start no node."""

import socket
import sys
from pathlib import Path

import pytest

from harness.addresses import reserve_port
from harness.processes import output, run

CASES = """
from harness.workspaces import workspace

def write_log(directory):
    (directory / "agent.log").write_text("".join(f"line {n}\\n" for n in range(100)))

def test_passes(tmp_path):
    write_log(tmp_path)

def test_fails_with_a_fixture(tmp_path):
    write_log(tmp_path)
    assert False

def test_fails_in_a_block():
    with workspace("block") as directory:
        write_log(directory)
        assert False
"""


def test_port_stays_reserved_while_its_server_restarts() -> None:
    port = reserve_port()
    another_suite = "from harness.addresses import reserve_port; print(reserve_port())"
    for _ in range(2):
        assert int(output([sys.executable, "-c", another_suite])) != port
        socket.create_server(("127.0.0.1", port)).close()


@pytest.mark.parametrize("case", ["passes", "fails_with_a_fixture", "fails_in_a_block"])
def test_logs_are_kept_and_printed_only_after_a_failure(tmp_path: Path, case: str) -> None:
    (tmp_path / "test_cases.py").write_text(CASES)
    options = ["--disable-plugin-autoload", "-p", "harness.plugin", "-k", case]
    result = run(["pytest", *options], {"VERDIGRIS_TEST_LOGS": "kept"}, cwd=tmp_path)

    lengths = [len(log.read_text().splitlines()) for log in tmp_path.glob("kept/*/agent.log")]
    expected = (0, [], False) if case == "passes" else (1, [100], True)
    assert (result.returncode, lengths, "line 99" in result.stdout) == expected, result.stdout

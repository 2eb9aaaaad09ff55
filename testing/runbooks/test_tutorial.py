"""docs/getting-started/tutorial.md: its commands as they are printed, and the README's SQL.

Each host has its own network, host name and system directories. It has no systemd, so `init` and
`join` run the node in the foreground, as root.
"""

import json
import os
import signal
from collections.abc import Iterator
from contextlib import ExitStack, closing, suppress
from functools import partial
from pathlib import Path

import pytest

from harness import launchers, manual
from harness.cluster import join_token
from harness.network import Network
from harness.processes import Command, Process, run
from harness.waiting import await_equal

PAGE = "getting-started/tutorial.md"
ADDRESSES = {"a": "10.0.0.1", "b": "10.0.0.2", "c": "10.0.0.3"}
# What the host changes in these directories stays in its memory.
BOOT = """
hostname "$1"
mount -t tmpfs tmpfs /run
for directory in /etc /var/lib; do
    layer=/run/layers$directory
    mkdir -p $layer/upper $layer/work
    options=lowerdir=$directory,upperdir=$layer/upper,workdir=$layer/work
    mount -t overlay -o $options overlay $directory
done
mkdir -p /run/verdigris /var/lib/verdigris /etc/verdigris/schema
cp "$2" /etc/verdigris
id verdigris || useradd --system --user-group --no-log-init verdigris
echo booted
exec sleep infinity
"""


class Machine:
    """A host with the files of the package."""

    def __init__(self, name: str, number: int, network: Network, directory: Path) -> None:
        self.name = name
        self._directory = directory / name
        self._directory.mkdir()
        self._network = network.add_host(number)
        self._network.ip("address flush dev tunnel")
        self._network.ip(f"address add {ADDRESSES[name]}/24 dev tunnel")
        network.connect(number)
        config = launchers.REPOSITORY / "build/packaging/config.toml"
        boot = self._network.command("unshare", "--mount", "--uts", "sh", "-ec", BOOT, "sh")
        self._processes = [Process([*boot, name, config], self._directory / "boot.log")]

    def start(self, commands: str) -> Process:
        """Runs commands that do not end, such as a server."""
        log = self._directory / f"{len(self._processes)}.log"
        script = f"umask 027\n{commands}\nwait"  # The mask is that of verdigris.service.
        process = Process(self._shell(script), log, start_new_session=True)
        self._processes.append(process)
        return process

    def run(self, commands: str) -> str:
        """Returns the standard output of commands that must succeed."""
        errors = self._directory / "errors.log"
        result = run(self._shell(f"exec 2>{errors}\n{commands}"))
        assert result.returncode == 0, f"{self.name}: {commands}{result.stdout}{errors.read_text()}"
        return result.stdout

    def lines(self, commands: str) -> list[str]:
        return sorted(self.run(commands).splitlines())

    def disconnect(self) -> None:
        self._network.ip("link set dev tunnel down")

    def close(self) -> None:
        boot, *started = self._processes
        for process in started:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        boot.kill()

    def _shell(self, commands: str) -> Command:
        boot = self._processes[0]
        boot.await_output("booted")
        enter = ["nsenter", f"--target={boot.pid}", "--mount", "--uts", "--net", "--wd"]
        verdigris = f'verdigris() {{ "{launchers.current()}" "$@"; }}'
        return [*enter, "bash", "-ec", f"{verdigris}\n{commands}"]


@pytest.fixture
def hosts(network: Network, tmp_path: Path) -> Iterator[list[Machine]]:
    with ExitStack() as stack:
        yield [
            stack.enter_context(closing(Machine(name, number, network, tmp_path)))
            for number, name in enumerate(ADDRESSES, start=1)
        ]


def test_tutorial_leads_to_a_service_a_table_and_a_backup(hosts: list[Machine]) -> None:
    a, b, c = hosts
    # Unpacking fails if the page has a block that this test does not run.
    init, join, members, serve, register, dig, curl, consul, *rest = manual.examples(PAGE, "sh")
    define, insert, select, backup, delete, recover, route = rest
    all_rows, routable_rows = manual.examples(PAGE, "text")

    first = a.start(init)
    first.await_output("Agent: ready")
    join = join.replace("verdigris_join_...", join_token(first.log.read_text()))
    for node in [host.start(join) for host in (b, c)]:
        node.await_output("Agent: ready")
    await_equal(lambda: c.run(members).count(" alive "), 3)

    for host in hosts:
        host.start(serve)
        host.run(register)
    for host in hosts:
        await_equal(partial(host.lines, dig), list(ADDRESSES.values()))
    assert b.run(curl).strip() in ADDRESSES
    assert sorted(each["Node"]["Node"] for each in json.loads(b.run(consul))) == ["a", "b", "c"]

    for host in hosts:
        host.run(define + insert)
    await_equal(partial(a.run, select), all_rows)

    a.run(backup)
    as_service = "setpriv --reuid verdigris --regid verdigris --clear-groups"
    a.run(f"cd /var/lib/verdigris && {as_service} test -r tutorial.db")
    await_equal(partial(b.run, select), all_rows)
    b.run(delete)
    await_equal(partial(a.run, select), "")
    a.run(recover)
    await_equal(partial(b.run, select), all_rows)

    c.disconnect()
    await_equal(partial(b.lines, dig), [ADDRESSES["a"], ADDRESSES["b"]])
    query, explain = route.splitlines()
    await_equal(partial(b.run, query), routable_rows)
    assert "web on c (10.0.0.3:9000) is left out" in b.run(explain)


def test_readme_shows_the_table_and_the_query_of_the_tutorial() -> None:
    commands = "".join(manual.examples(PAGE, "sh"))
    statements = manual.examples("../README.md", "sql")
    assert len(statements) == 2
    for statement in statements:
        assert " ".join(statement.split()) in commands

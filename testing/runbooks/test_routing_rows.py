"""Whatever the table of docs/production/routing.md holds, its templates give a valid file."""

import json
import random
import shutil
from functools import partial
from pathlib import Path

import pytest

from harness import launchers
from harness.plain import PlainNode
from harness.processes import Process
from harness.waiting import await_equal, await_true
from harness.web import Backend, request

EXAMPLE = launchers.REPOSITORY / "examples/fleet"
APPS = 5000
ODD_ROWS = 1500
NAME_CHARACTERS = "abcdefghijklmnopqrstuvwxyz0123456789-"

# Pieces of names and addresses, and whole values as SQL.
PIECES = [*"aZ09-_.:; \t\r\n\0\"'\\#${}%[]*~/,é\u2028", "::", "255", "256", "01", "ffff", "x" * 60]
VALUES = ["0", "-1", "1", "65535", "65536", "9001.5", "9e999", "'80 '", "'http'", "''", "x'616263'"]
VALUES += ["CAST(x'ff00fe' AS TEXT)", "zeroblob(63)", "printf('%.100000c', 'a')", "'shop'"]
ADDRESSES = ["10.0.0.1", "fd00::1", "::ffff:10.0.0.1", "fe80::1%lo", "[::1]", "0.0.0.0", "::"]
ADDRESSES += ["10.1", "010.0.0.1", "localhost"]
ADDRESSES += ["1:2:3:4:5:6:7::", "1:2:3:4:5:6:7:8:9", "255.255.255.255", "unix:/a", "a.invalid"]

# The main file, the template, the target, the command that starts the proxy, and its check option.
PROXIES = {
    "nginx": ("nginx.conf", "routes.rhai", "routes.conf", "-p . -c nginx.conf -e stderr", "-t"),
    "haproxy": (
        "haproxy.cfg",
        "routes-haproxy.rhai",
        "routes.cfg",
        "-f haproxy.cfg -f routes.cfg",
        "-c",
    ),
}


def literal(text: str) -> str:
    return f"CAST(x'{text.encode().hex()}' AS TEXT)"


def odd_row(draw: random.Random) -> tuple[str, str, str]:
    """Returns a row in which each value is valid, nearly valid or arbitrary."""

    def value(valid: str) -> str:
        at = draw.randrange(len(valid) + 1)
        piece = "".join(draw.choices(PIECES, k=draw.randint(1, 3)))
        return draw.choice(
            [*[literal(valid)] * 3, literal(valid[:at] + piece + valid[at:]), draw.choice(VALUES)]
        )

    name = "".join(draw.choices(NAME_CHARACTERS, k=draw.choice([1, 2, 35, 63, 64, 200])))
    return value(name), value(draw.choice(ADDRESSES)), value("9001")


def settled_status(node: PlainNode) -> dict[str, str] | None:
    (status,) = json.loads(node.run("template", "status"))
    return status if status["state"] in ("current", "failing") else None


@pytest.mark.usefixtures("network_namespace")
@pytest.mark.parametrize("proxy", PROXIES)
@pytest.mark.parametrize("seed", [1, *(pytest.param(n, marks=pytest.mark.slow) for n in (2, 3, 4))])
def test_bad_rows_cost_only_their_own_apps(tmp_path: Path, proxy: str, seed: int) -> None:
    main_file, source, target, arguments, check_option = PROXIES[proxy]
    draw = random.Random(seed)
    apps = [f"good{number}-".ljust(draw.choice([10, 35, 63]), "x") for number in range(APPS)]
    with (
        PlainNode(tmp_path / "node", (EXAMPLE / "schema.sql").read_text()) as node,
        Backend("machine") as backend,
    ):
        node.configure()
        node.start()
        (host,) = await_true("the host", lambda: node.column("SELECT name FROM verdigris_hosts"))
        rows = [(f"'{app}'", "'127.0.0.1'", str(backend.port)) for app in apps]
        rows += [("'six'", "'fd00::6'", "80"), (f"'{apps[0]}'", "'127.0.0.1'", "9001.5")]
        rows += [odd_row(draw) for _ in range(ODD_ROWS)]
        values = (f"('{host}', {number}, {', '.join(row)})" for number, row in enumerate(rows))
        columns = "host, id, app, address, port"
        node.execute(f"INSERT INTO machines ({columns}) VALUES {', '.join(values)}")

        shutil.copy(EXAMPLE / main_file, node.directory)
        command = [f"/usr/sbin/{proxy}", *arguments.split()]
        file = node.directory / target
        check = [*command, check_option]
        node.configure(
            f'[[templates]]\nsource = "{EXAMPLE / source}"\ntarget = "{file}"\n'
            f"check = {json.dumps(['env', '-C', str(node.directory), *check])}"
        )
        node.run("reload")
        status = await_true("the check", partial(settled_status, node))
        assert status["state"] == "current", status["problem"]
        assert "[warn]" not in node.log.read_text()
        assert "[fd00:0:0:0:0:0:0:6]:80" in file.read_text()

        def get(app: str) -> str:
            response = request(8000, "GET", "/", headers={"Host": f"{app}.example.com"})
            return response.text if response.status == 200 else str(response.status)

        with Process(command, node.directory / "proxy.log"):
            await_equal(lambda: get("absent"), "503")
            assert {get(app) for app in [apps[0], apps[0], *draw.sample(apps, 200)]} == {"machine"}

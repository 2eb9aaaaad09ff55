"""Templates with real nginx, under the faults that docs/reference/templates.md describes."""

import json
import os
import random
import shlex
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from harness.addresses import reserve_port
from harness.plain import PlainNode
from harness.processes import Process, run
from harness.waiting import await_equal, await_true
from harness.web import request

SCHEMA = "CREATE TABLE pages (name TEXT NOT NULL PRIMARY KEY, body TEXT NOT NULL DEFAULT '');"
PAGES = "a", "b"
INVALID = '" invalid'
LOCATION = 'location = /{} {{ return 200 "{}"; }}\n'
BODY = """<%= sql("SELECT body FROM pages WHERE name = '{}'")[0].body %>"""
NGINX_CONF = """
daemon off;
pid nginx.pid;
events {{}}
http {{
    access_log off;
    client_body_temp_path temp;
    fastcgi_temp_path temp;
    proxy_temp_path temp;
    scgi_temp_path temp;
    uwsgi_temp_path temp;
    server {{
        listen 127.0.0.1:{port};
        include *.page;
    }}
}}
"""

# Runs a check or a command. Files in its directory make it fail, or kill the node at that moment.
WRAPPER = """
cd "$(dirname "$0")"
if rm kill-before 2>/dev/null; then kill -9 $PPID; touch killed; exit 1; fi
if [ "$1" = command ] && [ -e failing ]; then echo 'the proxy is busy' >&2; exit 1; fi
shift
"$@"
status=$?
if rm kill-after 2>/dev/null; then kill -9 $PPID; touch killed; fi
exit $status
"""


class Site:
    """A node with one template for each page, and the nginx that serves them."""

    def __init__(self, node: PlainNode, has_check: bool) -> None:
        self.node = node
        self.home = node.directory
        self.bodies = dict.fromkeys(PAGES, "")
        self.valid_bodies = {page: {""} for page in PAGES}
        self._has_check = has_check
        self._port = reserve_port()
        self._proxy: Process | None = None
        program = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin")
        assert program, "install nginx"
        self._nginx = [program, "-p", str(self.home), "-c", "nginx.conf", "-e", "stderr"]
        (self.home / "nginx.conf").write_text(NGINX_CONF.format(port=self._port))
        (self.home / "wrapper").write_text(WRAPPER)
        for page in PAGES:
            (self.home / f"{page}.rhai").write_text(LOCATION.format(page, BODY.format(page)))

    def configure(self, interval_millis: int) -> None:
        wrapper = ["sh", str(self.home / "wrapper")]
        check = [*wrapper, "check", *self._nginx, "-t", "-q"] if self._has_check else []
        command = [*wrapper, "command", *self._nginx, "-s", "reload"]
        self.node.configure(
            "".join(
                f'[[templates]]\nsource = "{page}.rhai"\ntarget = "{page}.page"\n'
                f"check = {json.dumps(check)}\ncommand = {json.dumps(command)}\n"
                f"command_interval_ms = {interval_millis}\n"
                for page in PAGES
            )
        )

    def write(self, bodies: dict[str, str]) -> None:
        self.node.execute(*(f"REPLACE INTO pages VALUES {row!r}" for row in bodies.items()))
        self.bodies |= bodies
        for page, body in bodies.items():
            if INVALID not in body:
                self.valid_bodies[page].add(body)

    def target(self, page: str) -> Path:
        return self.home / f"{page}.page"

    def served(self, page: str) -> str:
        return request(self._port, "GET", f"/{page}").text

    def is_accepted_by_nginx(self) -> bool:
        return run([*self._nginx, "-t"]).returncode == 0

    def reload_proxy(self) -> None:
        run([*self._nginx, "-s", "reload"])

    def start_proxy(self) -> None:
        self._proxy = Process(self._nginx, self.home / "nginx.log")
        await_true("nginx", lambda: request(self._port, "GET", "/").status)

    def stop_proxy(self) -> None:
        if self._proxy:
            self._proxy.stop()

    def states(self) -> list[str]:
        return [each["state"] for each in json.loads(self.node.run("template", "status"))]

    def await_settled(self) -> None:
        """Valid rows are served. The others keep a valid version, on disk and in nginx."""

        def is_settled(page: str) -> bool:
            body = self.bodies[page]
            served = self.served(page)
            return served in (
                self.valid_bodies[page] if INVALID in body else {body}
            ) and self.target(page).read_text() == LOCATION.format(page, served)

        expected = ["failing" if INVALID in self.bodies[page] else "current" for page in PAGES]
        await_true(
            f"nginx to serve {self.bodies}",
            lambda: all(map(is_settled, PAGES)) and self.is_accepted_by_nginx(),
        )
        await_equal(self.states, expected)
        for page, state in zip(PAGES, expected, strict=True):
            if state == "current":
                assert self.target(page).read_text() == LOCATION.format(page, self.bodies[page])
            assert INVALID not in (self.home / f".{page}.page.previous").read_text()


@contextmanager
def running_site(directory: Path, has_check: bool) -> Iterator[Site]:
    with PlainNode(directory / "node", SCHEMA) as node:
        site = Site(node, has_check)
        site.configure(100)
        node.start()
        site.start_proxy()
        try:
            for body in "first", "second":
                site.write(dict.fromkeys(PAGES, body))
                await_equal(lambda: [*map(site.served, PAGES)], [body] * len(PAGES))
            site.await_settled()
            yield site
        finally:
            site.stop_proxy()


class Faults:
    """Each method is one random event. It leaves the node and nginx running."""

    def __init__(self, site: Site, seed: int) -> None:
        self._site = site
        self._random = random.Random(seed)

    def draw(self) -> None:
        weights = {
            self.change_rows: 5,
            self.write_invalid_row: 3,
            self.fail_command: 2,
            self.edit_target: 4,
            self.restart_proxy: 1,
            self.reconfigure: 1,
            self.restart_node: 1,
            self.kill_node_in_command: 2,
        }
        (event,) = self._random.choices([*weights], [*weights.values()])
        print(event.__name__)
        event()

    def _new_body(self) -> str:
        return f"v{self._random.getrandbits(32)}"

    def change_rows(self) -> None:
        pages = self._random.sample(PAGES, self._random.randint(1, len(PAGES)))
        self._site.write({page: self._new_body() for page in pages})

    def write_invalid_row(self) -> None:
        self._site.write({self._random.choice(PAGES): self._new_body() + INVALID})

    def fail_command(self) -> None:
        """The command fails for the rest of the round, and at least once."""
        (self._site.home / "failing").touch()
        self._site.write({page: self._new_body() for page in PAGES})
        await_equal(self._site.states, ["failing"] * len(PAGES))

    def edit_target(self) -> None:
        page = self._random.choice(PAGES)
        text = self._random.choice([None, "garbage", LOCATION.format(page, "foreign")])
        if text is None:
            self._site.target(page).unlink(missing_ok=True)
        else:
            self._site.target(page).write_text(text)
        if self._random.random() < 0.5:
            self._site.reload_proxy()

    def restart_proxy(self) -> None:
        """The files must become current while the command fails."""
        site = self._site
        site.stop_proxy()
        site.write({page: self._new_body() for page in PAGES})
        for page, body in site.bodies.items():
            await_equal(site.target(page).read_text, LOCATION.format(page, body))
        site.start_proxy()

    def reconfigure(self) -> None:
        self._site.configure(self._random.randrange(300))
        self._site.node.run("reload")

    def restart_node(self) -> None:
        self._random.choice([self._site.node.stop, self._site.node.kill])()
        if self._random.random() < 0.5:
            self.edit_target()
        self._site.node.start()

    def kill_node_in_command(self) -> None:
        site = self._site
        (site.home / "failing").unlink(missing_ok=True)
        self._random.choice([self.change_rows, self.write_invalid_row])()
        (site.home / self._random.choice(["kill-before", "kill-after"])).touch()
        site.target(PAGES[0]).unlink(missing_ok=True)  # ensures that a command runs
        await_true("the kill", (site.home / "killed").exists)
        (site.home / "killed").unlink()
        site.node.kill()
        site.node.start()


@pytest.mark.parametrize("has_check", [True, False], ids=["check", "no-check"])
@pytest.mark.parametrize(
    ("seed", "rounds"), [(1, 5), pytest.param(2, 40, marks=pytest.mark.slow)], ids=["short", "long"]
)
def test_proxy_follows_the_rows_after_random_faults(
    tmp_path: Path, has_check: bool, seed: int, rounds: int
) -> None:
    """The variable TEMPLATES_SEED selects other events."""
    seed = int(os.environ.get("TEMPLATES_SEED", seed))
    with running_site(tmp_path, has_check) as site:
        faults = Faults(site, seed)
        for number in range(rounds):
            print(f"round {number} of seed {seed}")
            for _ in range(1 + number % 4):
                faults.draw()
            (site.home / "failing").unlink(missing_ok=True)
            site.await_settled()


def test_lasting_failure_is_a_problem_but_leaves_the_node_ready(tmp_path: Path) -> None:
    with running_site(tmp_path, has_check=True) as site:
        node = site.node
        site.write({"a": INVALID})

        (problem,) = await_true("the problem", lambda: node.health().get("problems"))
        assert problem["code"] == "template_failing"
        assert "[emerg]" in problem["message"]
        assert "[emerg]" in node.run("health")
        assert node.run_rejected("doctor").count("[emerg]") == 1
        node.api("GET", "/v1/health/ready").ok()

        site.write({"a": "valid"})
        await_true("the problem to end", lambda: not node.health().get("problems"))


def test_message_for_a_file_mount_says_what_to_do(tmp_path: Path) -> None:
    source, mounted, target = (tmp_path / name for name in ("t.rhai", "mounted", "my target"))
    for file, text in (source, "new"), (mounted, "old"), (target, ""):
        file.write_text(text)
    with PlainNode(tmp_path / "node") as node:
        node.configure()
        mount = shlex.join(["mount", "--bind", str(mounted), str(target)]) + ' && exec "$@"'
        node.wrapper = ["unshare", "--map-root-user", "--mount", "sh", "-c", mount, "sh"]

        assert "mount its directory" in node.run_rejected("template", "-o", f"{source}:{target}")
    assert mounted.read_text() == "old"

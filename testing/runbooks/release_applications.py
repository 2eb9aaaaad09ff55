"""Cases of testing/upgrade/run. pytest collects this file only if it is given its name."""

import json
import os
import shutil
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from functools import partial
from itertools import count, product
from threading import Event

import pytest

from harness import launchers
from harness.addresses import reserve_port
from harness.cluster import Cluster
from harness.host import Host
from harness.processes import Process
from harness.waiting import await_equal, await_true
from harness.web import Backend, request

MACHINES = "CREATE TABLE machines (host TEXT NOT NULL PRIMARY KEY, port INTEGER NOT NULL);"
ROUTES = """<% for machine in sql(`
SELECT host, port FROM machines JOIN verdigris_hosts ON name = host WHERE routable ORDER BY host
`) { %>
location = /<%= machine.host %> { proxy_pass http://127.0.0.1:<%= machine.port %>; }
<% } %>
"""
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
        include *.routes;
    }}
}}
"""

MIGRATIONS = (
    (
        "CREATE TABLE IF NOT EXISTS users (id INTEGER PRIMARY KEY NOT NULL, name TEXT)",
        "CREATE TABLE IF NOT EXISTS imports (id INTEGER PRIMARY KEY NOT NULL, data BLOB)",
    ),
    (
        "CREATE TABLE new_users (id INTEGER PRIMARY KEY NOT NULL, name TEXT NOT NULL)",
        "INSERT INTO new_users SELECT id, name FROM users",
        "DROP TABLE users",
        "ALTER TABLE new_users RENAME TO users",
    ),
)

ROWS_PER_BATCH = 1000
BATCHES_PER_STEP = 4
IMPORT = "INSERT INTO imports SELECT value, randomblob(1000) FROM generate_series({}, {})"


class Proxy:
    """An nginx that forwards the path /NAME to the machine of that host, by its node's template."""

    def __init__(self, host: Host) -> None:
        self._port = reserve_port()
        self._home = host.directory
        program = shutil.which("nginx", path=os.environ["PATH"] + ":/usr/sbin")
        assert program, "install nginx"
        self._nginx = [program, "-p", str(self._home), "-c", "nginx.conf", "-e", "stderr"]
        (self._home / "nginx.conf").write_text(NGINX_CONF.format(port=self._port))
        (self._home / "routes.rhai").write_text(ROUTES)
        self._host = host

    def start(self) -> Process:
        process = Process(self._nginx, self._home / "nginx.log")
        await_true("nginx", lambda: request(self._port, "GET", "/").status)
        with self._host.config.open("a") as file:
            file.write(
                '\n[[templates]]\nsource = "routes.rhai"\ntarget = "machines.routes"\n'
                f"command = {json.dumps([*self._nginx, '-s', 'reload'])}\n"
            )
        self._host.run("reload")
        return process

    def responder(self, target: Host) -> str:
        return request(self._port, "GET", f"/{target.name}").ok()

    def has_route(self, target: Host) -> bool:
        """Reads the file, because a reload may close a connection that nginx has just accepted."""
        return f"/{target.name} " in (self._home / "machines.routes").read_text()


def migrate(host: Host) -> None:
    """Runs the whole history, as an application that keeps no record of its migrations does."""
    for migration in MIGRATIONS:
        host.execute(*migration)


def test_applications_work_while_releases_are_mixed(cluster: Cluster) -> None:
    """Upgrades, downgrades and upgrades again. No table, row or route may be lost.

    During each restart, another host imports rows and moves its machine. Then a host of each
    release replays the migrations.
    """
    imported = 0

    def prepare(host: Host) -> None:
        (host.directory / "schema/machines.sql").write_text(MACHINES)

    def move_machine(host: Host) -> None:
        backend = machines[host] = stack.enter_context(Backend(f"machine{next(numbers)}"))
        host.execute(f"REPLACE INTO machines VALUES ('{host.name}', {backend.port})")

    def await_routes() -> None:
        for proxy, host in product(proxies, hosts):
            await_equal(partial(proxy.responder, host), machines[host].name)

    def watch_routes(stop: Event) -> None:
        while not stop.wait(0.05):
            for proxy, host in product(proxies, hosts):
                assert proxy.has_route(host), f"the route to {host.name} is gone"

    def import_rows(host: Host) -> None:
        nonlocal imported
        for _ in range(BATCHES_PER_STEP):
            host.execute(IMPORT.format(imported + 1, imported + ROWS_PER_BATCH))
            imported += ROWS_PER_BATCH
        move_machine(host)

    def add_user(host: Host) -> None:
        user = next(numbers)
        host.execute(f"INSERT INTO users VALUES ({user}, 'user')")
        users.append(user)
        cluster.await_column("SELECT id FROM users ORDER BY id", users)

    hosts = cluster.create("a", "b", "c", launcher=launchers.previous(), prepare=prepare)
    proxies = [Proxy(host) for host in hosts]
    machines: dict[Host, Backend] = {}
    users: list[int] = []
    numbers = count(1)
    with ExitStack() as stack, ThreadPoolExecutor(2) as executor:
        migrate(hosts[0])
        add_user(hosts[0])
        for host, proxy in zip(hosts, proxies, strict=True):
            move_machine(host)
            stack.enter_context(proxy.start())
        await_routes()

        stop = Event()
        watcher = executor.submit(watch_routes, stop)
        try:
            stages = launchers.current(), launchers.previous(), launchers.current()
            for launcher, (index, host) in product(stages, enumerate(hosts)):
                other = hosts[(index + 1) % len(hosts)]
                importer = executor.submit(import_rows, other)
                host.stop()
                host.launcher = launcher
                cluster.start(host)
                importer.result()
                await_routes()
                cluster.await_column("SELECT count(*) FROM imports", [imported])
                for each in host, other:
                    migrate(each)
                    add_user(each)
        finally:
            stop.set()
        watcher.result()

    for host in hosts:
        host.run("db", "check")


@pytest.mark.parametrize("replays_in_place", [True, False])
def test_applications_replay_a_rebuild_in_the_other_way(
    cluster: Cluster, replays_in_place: bool
) -> None:
    """An upgraded host that is behind repeats the rebuild of a host of the previous release."""

    def rebuild(host: Host, is_in_place: bool) -> None:
        creation, steps = MIGRATIONS
        host.execute(*creation)
        for transaction in [steps] if is_in_place else [(step,) for step in steps]:
            host.execute(*transaction)

    old, upgraded, behind = cluster.create("a", "b", "c", launcher=launchers.previous())
    for host in upgraded, behind:
        host.stop()
        host.launcher = launchers.current()
        cluster.start(host)
    behind.stop()
    rebuild(old, not replays_in_place)
    old.execute("INSERT INTO users VALUES (1, 'before')")
    cluster.await_column("SELECT count(*) FROM sqlite_schema WHERE name = 'users'", [1])
    cluster.await_column("SELECT id FROM users", [1])
    cluster.stop()

    behind.launch()
    await_true("the API", lambda: behind.column("SELECT 1"))
    rebuild(behind, replays_in_place)
    behind.execute("INSERT INTO users VALUES (2, 'replayed')")
    cluster.start(old, upgraded)
    cluster.await_column("SELECT id FROM users ORDER BY id", [1, 2])

    old.execute("INSERT INTO users VALUES (3, 'after')")
    cluster.await_column("SELECT id FROM users ORDER BY id", [1, 2, 3])
    for host in cluster.hosts:
        host.run("db", "check")

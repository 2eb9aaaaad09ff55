"""docs/production: its commands and files as they are printed, and the README's SQL.

Each host has its own network, firewall, host name and system directories. A mock replaces systemd,
so the node runs as root. The test installs no package, and runs neither Prometheus nor an S3 store.
"""

import json
import re
import shlex
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path

import pytest
import yaml

from harness import manual
from harness.cluster import join_token
from harness.launchers import REPOSITORY
from harness.machine import Machine
from harness.network import Network
from harness.waiting import await_equal, await_true

Boot = Callable[[str, int], Machine]

AS_SERVICE = "setpriv --reuid verdigris --regid verdigris --clear-groups"
CA_KEY = "/var/lib/verdigris/pki/ca.key"
ROUTABLE = "verdigris query 'SELECT name FROM verdigris_hosts WHERE routable'"
NOT_RUN = ("build/package", "apt install ")


class Page:
    """A page of the path, which remembers the shell blocks that the test has not used."""

    def __init__(self, name: str) -> None:
        self.name = f"production/{name}.md"
        self.text = (REPOSITORY / "docs" / self.name).read_text()
        self._blocks = manual.examples(self.name, "sh")
        self.unused = {block for block in self._blocks if not block.startswith(NOT_RUN)}

    def command(self, part: str) -> str:
        """Returns the first shell block that contains `part`."""
        block = next(block for block in self._blocks if part in block)
        self.unused.discard(block)
        return block

    def file(self, path: str, index: int = 0) -> str:
        """Returns the block that the page tells the reader to save as `path`."""
        fence = r"(?:<!--[^\n]*\n)?```\w+\n(.*?)^```$"
        pattern = rf"(?ms)save (?:this|it) as `{re.escape(path)}`[^\n]*\n\n{fence}"
        block = str(re.findall(pattern, self.text)[index])
        self.unused.discard(block)
        return block

    def save(self, host: Machine, *paths: str) -> None:
        for path in paths:
            write(host, path, self.file(path))

    def output(self, index: int = 0) -> str:
        return manual.example(self.name, "text", {}, index)


HOSTS, SERVICES, ROUTING, BACKUPS, ALERTS, INCIDENTS, MAINTENANCE = PAGES = [
    Page(name)
    for name in ("hosts", "services", "routing", "backups", "alerts", "incidents", "maintenance")
]


@pytest.fixture
def boot(network: Network, tmp_path: Path) -> Iterator[Boot]:
    with ExitStack() as stack:
        yield lambda name, number: stack.enter_context(
            closing(Machine(name, number, network, tmp_path))
        )


def test_path_leads_to_a_cluster_that_survives_its_incidents(boot: Boot, tmp_path: Path) -> None:
    """The steps share one cluster, as they do for a reader."""
    a, b, c = hosts = [boot("a", 1), boot("b", 2), boot("c", 3)]
    safe = tmp_path / "safe"
    safe.mkdir()

    form_cluster(hosts, safe)
    register_services(hosts)
    route_requests(hosts)
    back_up(a, b, safe)
    set_up_alerts(hosts, boot("monitor", 9))

    new = replace_dead_host(a, b, c, boot("c", 4))
    undo_delete([a, b, new])
    a.run(INCIDENTS.command("verdigris doctor"))
    assert re.search(r"left +web on c", b.run(INCIDENTS.command("service history")))

    maintain(a, new)
    for host in a, b:
        host.close()
    restore_cluster(boot("a", 5), safe)

    assert {page.name: page.unused for page in PAGES if page.unused} == {}


def form_cluster(hosts: list[Machine], safe: Path) -> None:
    a, b, c = hosts
    for host in hosts:
        install(host)
    token = join_token(a.run(HOSTS.command("verdigris init")))
    for host in b, c:
        host.run(HOSTS.command("verdigris join").replace("verdigris_join_...", token))
    await_equal(lambda: c.run(HOSTS.command("verdigris members")).count(" alive "), 3)

    a.run(f"cp {CA_KEY} {safe}")
    b.run(f"cp {safe}/ca.key .\n{HOSTS.command('add-signer')}")
    a.run(HOSTS.command(f"rm {CA_KEY}"))
    HOSTS.save(a, "/etc/verdigris/config.d/peers.toml")
    a.run(HOSTS.command("verdigris reload"))
    await_equal(lambda: c.run("verdigris members").count(" signer "), 2)
    a.run(HOSTS.command("verdigris doctor"))


def install(host: Machine) -> None:
    chain = f"type filter hook input priority 0; policy drop\n{HOSTS.output()}"
    write(host, "firewall.nft", f"table inet firewall {{\nchain input {{\n{chain}}}\n}}\n")
    host.run("/usr/sbin/nft --file firewall.nft")
    host.run(HOSTS.command("MEMORY_LIMIT"))
    host.enable_service()


def register_services(hosts: list[Machine]) -> None:
    a, b, _ = hosts
    for host in hosts:
        register(host)
    await_addresses(b, hosts)
    assert b.run(SERVICES.command("service list")).count("passing") == 3
    requests = f"{SERVICES.command('X-Consul-Token')}echo ---\n{SERVICES.command('/v1/queries')}"
    lookup, rows = b.run(requests).split("---")
    assert rows.count('"alive"') == 3
    b.run("setpriv --reuid nobody --regid nogroup --clear-groups cat /etc/verdigris/cluster-ca.pem")
    instances = json.loads(lookup)
    assert sorted(each["Node"]["Node"] for each in instances) == ["a", "b", "c"]

    on, off = SERVICES.command("maintenance").splitlines()
    a.run(on)
    await_addresses(b, hosts[1:])
    a.run(off)
    await_addresses(b, hosts)


def register(host: Machine) -> None:
    host.start(SERVICES.command("http.server"))
    host.run(SERVICES.command("service register"))


def route_requests(hosts: list[Machine]) -> None:
    for host in hosts:
        define_table(host)
        host.run(ROUTING.command("verdigris reload"))
        publish(host)
    await_equal(partial(hosts[0].run, ROUTING.command("verdigris query")), ROUTING.output(1))
    for host in hosts:
        start_proxy(host)
        host.run(ROUTING.command("template status"))
    for host in hosts:
        await_equal(partial(responders, host), {"a", "b", "c"})

    # The job for cron publishes an empty list without the file, as after a reboot.
    a, b, _ = hosts
    job = ROUTING.file("/etc/cron.d/verdigris-publish").removeprefix("* * * * * root ")
    a.run(f"rm /run/machines.json\n{job}")
    await_equal(partial(responders, b), {"b", "c"})
    publish(a)
    await_equal(partial(responders, b), {"a", "b", "c"})


def define_table(host: Machine) -> None:
    for name in "schema/machines.sql", "publish.sql", "publish.sh":
        ROUTING.save(host, f"/etc/verdigris/{name}")


def publish(host: Machine) -> None:
    host.run(ROUTING.command("> /run/machines.json").replace("10.0.0.1", host.ip))


def start_proxy(host: Machine) -> None:
    """Starts nginx with Debian's configuration."""
    host.run("mount -t tmpfs tmpfs /var/log/nginx")
    host.start("/usr/sbin/nginx -g 'daemon off;'")
    host.run(ROUTING.command("chgrp"))
    host.run(f"{AS_SERVICE} test -w /etc/nginx/conf.d")
    ROUTING.save(host, "/etc/verdigris/routes.rhai", "/etc/verdigris/config.d/routes.toml")


def back_up(a: Machine, b: Machine, safe: Path) -> None:
    path = "/etc/verdigris/config.d/backup.toml"
    BACKUPS.save(a, path)
    a.run(BACKUPS.command("verdigris reload"))
    assert re.fullmatch(r"(state-a-\d{8}T\d{6}Z\.db\n)+", a.run(BACKUPS.command("ls ")))

    # Nothing listens at the bucket's address, so the backup fails, and the doctor reports that.
    write(b, "/etc/verdigris/s3-secret", "secret\n")
    b.run(f"{BACKUPS.command('s3-secret')}{AS_SERVICE} test -r /etc/verdigris/s3-secret")
    write(b, path, BACKUPS.file(path, 1).replace("https://s3.example.com", "http://127.0.0.1:1"))
    b.run("verdigris reload")
    await_true("the fault", lambda: "scheduled backup failed" in b.run("verdigris doctor || true"))

    write(b, path, BACKUPS.file(path).replace("/var/lib/verdigris/backups", str(safe)))
    b.run("verdigris reload")
    await_true("the backup", lambda: list(safe.glob("state-b-*Z.db")))


def set_up_alerts(hosts: list[Machine], monitor: Machine) -> None:
    a, _, c = hosts
    for host in hosts:
        ALERTS.save(host, "/etc/verdigris/config.d/metrics.toml")
        assert "verdigris_healthy 1.0" in host.lines(ALERTS.command("/metrics"))
    (job,) = yaml.safe_load(manual.example(ALERTS.name, "yaml", {}))["scrape_configs"]
    for target in job["static_configs"][0]["targets"]:
        assert "verdigris_problem" in monitor.run(f"curl --fail --max-time 60 {target}/metrics")

    c.run(ALERTS.command("systemctl stop"))
    explain = partial(a.run, ALERTS.command("service explain"))
    await_true("the peers' checks", lambda: "peers still pass its checks" in explain())
    assert re.search(r"\nc +\S+ +unsupervised ", explain())
    assert responders(a) == {"a", "b", "c"}
    c.run(ALERTS.command("systemctl start"))


def replace_dead_host(a: Machine, b: Machine, c: Machine, new: Machine) -> Machine:
    await_equal(lambda: a.run("verdigris members").count(" alive "), 3)
    c.close()
    await_addresses(b, [a, b])
    await_true("the proxy", lambda: c.ip not in a.run("cat /etc/nginx/conf.d/routes.conf"))
    assert responders(a) == {"a", "b"}
    problems = INCIDENTS.command("--problems")
    await_true("the state", lambda: re.search(r"\nc +\S+ +down ", a.run(problems)))

    a.run(INCIDENTS.command("node remove"))
    token = join_token(b.run(INCIDENTS.command("join-token")))
    install(new)
    define_table(new)
    start_proxy(new)
    new.run(f"verdigris join {token}")
    register(new)
    publish(new)
    await_addresses(a, [a, b, new])
    for host in a, new:
        await_equal(partial(responders, host), {"a", "b", "c"})
    return new


def undo_delete(hosts: list[Machine]) -> None:
    a, b, _ = hosts
    rows = "verdigris query 'SELECT id FROM orders'"
    for host in hosts:
        host.run(INCIDENTS.command("CREATE TABLE"))
    a.run(INCIDENTS.command("verdigris backup"))
    a.run(f"cd /var/lib/verdigris && {AS_SERVICE} test -r before-change.db")
    await_equal(partial(b.lines, rows), ["1", "2", "3", "4"])

    b.run(INCIDENTS.command("DELETE FROM orders"))
    await_equal(partial(a.lines, rows), ["4"])
    assert a.run(INCIDENTS.command("--dry-run")) == INCIDENTS.output(1)
    a.run(INCIDENTS.command('--where "customer = 7"\n'))
    await_equal(partial(b.lines, rows), ["1", "2", "3", "4"])


def maintain(a: Machine, host: Machine) -> None:
    host.run(MAINTENANCE.command("maintenance on"))
    await_equal(partial(responders, a), {"a", "b"})
    host.run(MAINTENANCE.command("systemctl restart"))
    assert a.lines(ROUTABLE) == ["a", "b"]
    host.run(MAINTENANCE.command("maintenance off"))
    await_equal(partial(responders, a), {"a", "b", "c"})

    host.run(MAINTENANCE.command("node leave"))
    await_equal(partial(responders, a), {"a", "b"})
    a.run("verdigris node remove c")


def restore_cluster(host: Machine, safe: Path) -> None:
    install(host)
    define_table(host)
    host.run(f"cp {safe}/ca.key . && cp {max(safe.glob('state-b-*Z.db'))} backup.db")
    assert join_token(host.run(INCIDENTS.command("--restore").replace("10.0.0.1", host.ip)))
    assert host.lines("verdigris query 'SELECT host FROM machines'") == ["a", "b", "c"]


def await_addresses(client: Machine, expected: list[Machine]) -> None:
    await_equal(partial(client.lines, SERVICES.command("dig ")), [host.ip for host in expected])


def responders(host: Machine) -> set[str]:
    """Returns the hosts that respond through the proxy on `host`, and `failed` for an error."""
    request = ROUTING.command("curl ").strip()
    return set(host.lines(f"for _ in $(seq 12); do {request} || echo failed; done"))


def write(host: Machine, path: str, content: str) -> None:
    host.run(f"printf %s {shlex.quote(content)} > {path}")


@pytest.mark.parametrize(
    ("file", "path"),
    [
        ("schema.sql", "schema/machines.sql"),
        ("publish.sql", "publish.sql"),
        ("routes.rhai", "routes.rhai"),
    ],
)
def test_path_shows_the_file_of_the_example(file: str, path: str) -> None:
    example = REPOSITORY / "examples/fleet" / file
    assert ROUTING.file(f"/etc/verdigris/{path}") == example.read_text()


def test_path_names_existing_alerts_with_their_severity() -> None:
    (group,) = yaml.safe_load((REPOSITORY / "docs/monitoring/alerts.yml").read_text())["groups"]
    named = {name for page in PAGES for name in re.findall(r"`(Verdigris\w+)`", page.text)}
    assert named
    severities = {rule["alert"]: rule["labels"]["severity"] for rule in group["rules"]}
    assert named <= severities.keys()
    critical = set(re.findall(r"`(\w+)` \(critical\)", ALERTS.text))
    assert critical == {name for name in named if severities[name] == "critical"}


def test_readme_shows_the_table_and_the_query_of_the_path() -> None:
    table, query = manual.examples("../README.md", "sql")
    assert table == ROUTING.file("/etc/verdigris/schema/machines.sql")
    assert manual.examples("concepts/how-it-works.md", "sql") == [query]
    assert query.strip() in " ".join(ROUTING.command("verdigris query").split())

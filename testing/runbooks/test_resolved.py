"""docs/guides/dns.md: the recipe for systemd-resolved, with the real program.

Everything runs in private network and mount namespaces. The packages are only unpacked, because
installing systemd-resolved would replace this machine's resolver.
"""

import os
import re
import shlex
import subprocess
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from harness import launchers
from harness.node import Node
from harness.waiting import TIMEOUT_SECONDS, await_equal, await_true
from harness.workspaces import workspace

PACKAGES = ["systemd-resolved", "libsystemd-shared"]
CACHE = launchers.CACHE / "verdigris-testing/resolved"
UPSTREAM, EXTERNAL, INSTANCE = "192.0.2.53", "198.51.100.1", "192.0.2.80"
SETUP = f"""
mount -t tmpfs run /run && mkdir /run/dbus /run/systemd
mount -t tmpfs etc /etc/systemd
mount --bind passwd /etc/passwd
[ -L /etc/resolv.conf ] || mount --bind resolv.conf /etc/resolv.conf
ip link set lo up
ip link add eth0 up type veth peer name eth1 && ip link set eth1 up
ip address add {UPSTREAM}/24 dev eth0
echo ready && exec cat
"""
BUS = """<busconfig><listen>unix:path=/run/dbus/system_bus_socket</listen>
<policy context="default"><allow user="*"/><allow own="*"/><allow send_destination="*"/>
<allow receive_sender="*"/></policy></busconfig>"""
NODE = f"""
db.path = "state.db"
admin.path = "admin.sock"
api.bind_addr = "127.0.0.1:8080"
gossip = {{ bind_addr = "127.0.0.1:8787", plaintext = true }}
discovery = {{ node_name = "a", services = [{{ name = "web", address = "{INSTANCE}" }}] }}
"""


def unpack_packages() -> None:
    if CACHE.exists():
        return
    with TemporaryDirectory(dir=CACHE.parent) as work:
        download = "apt-get download -qq " + " ".join(PACKAGES)
        unpack = 'for each in *.deb; do dpkg-deb --extract "$each" root; done'
        script = f"{download} || {{ apt-get update -qq && {download}; }}; {unpack}"
        subprocess.run(["sh", "-ec", script], cwd=work, check=True)
        Path(work, "root").rename(CACHE)


class Namespace:
    """A host with its own network, /run and /etc/systemd."""

    def __init__(self, directory: Path) -> None:
        self.directory = directory
        self._holder = subprocess.Popen(
            ["unshare", "--net", "--mount", "sh", "-ec", SETUP],
            cwd=directory,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
        )
        self._processes = [self._holder]
        assert self._holder.stdout and self._holder.stdout.readline() == b"ready\n"
        libraries = [*CACHE.glob("usr/lib/*/systemd"), *CACHE.glob("usr/lib/systemd")]
        programs = [CACHE / each for each in ("usr/bin", "lib/systemd")]
        self._environment = os.environ | {
            "LD_LIBRARY_PATH": ":".join(map(str, libraries)),
            "PATH": ":".join(map(str, [*programs, *libraries, os.environ["PATH"], "/usr/sbin"])),
        }

    def enter(self, command: str) -> list[str]:
        target = [f"--target={self._holder.pid}", "--net", "--mount", "--wd"]
        return ["nsenter", *target, *shlex.split(command)]

    def start(self, command: str) -> subprocess.Popen[bytes]:
        self._processes.append(subprocess.Popen(self.enter(command), env=self._environment))
        return self._processes[-1]

    def run(self, command: str) -> str:
        """Returns the output, or raises an OSError."""
        result = subprocess.run(
            self.enter(command),
            env=self._environment,
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
        if result.returncode != 0:
            raise OSError(f"{command}: {result.stderr}")
        return result.stdout or "done"

    def resolve(self, name: str) -> str:
        return self.run(f"resolvectl query -4 --cache=no --legend=no {name}").split()[1]

    def close(self) -> None:
        for process in reversed(self._processes):
            process.kill()
            process.communicate()


@pytest.fixture
def host() -> Iterator[Namespace]:
    """A host with a node, and with an upstream DNS server that knows no `.consul` name."""
    unpack_packages()
    with workspace("resolved") as directory, Node("a", directory) as node:
        users = "root:x:0:0::/:\nsystemd-resolve:x:998:998::/:\nnobody:x:65534:65534::/:\n"
        files = {"passwd": users, "resolv.conf": "", "bus.conf": BUS, "config.toml": NODE}
        for file, text in files.items():
            (directory / file).write_text(text)
        created = Namespace(directory)
        try:
            node.wrapper = created.enter("")
            node.launch()
            created.start("dbus-daemon --nofork --config-file bus.conf")
            created.start(
                "dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --bind-interfaces"
                f" --listen-address={UPSTREAM} --address=/example.com/{EXTERNAL} --local=/#/"
            )
            await_true("the bus", partial(created.run, "test -S /run/dbus/system_bus_socket"))
            yield created
        finally:
            created.close()


def recipe(key: str) -> list[str]:
    manual = (launchers.REPOSITORY / "docs/guides/dns.md").read_text()
    commands = re.findall(rf"(?m)^{key}=-?(.*)", manual)
    assert commands
    return commands


@pytest.mark.parametrize("upstream", ["resolved.conf", "resolv.conf", "interface"])
def test_services_and_other_names_resolve(host: Namespace, upstream: str) -> None:
    settings = "[Resolve]\nFallbackDNS=\nLLMNR=no\nMulticastDNS=no\n"
    if upstream == "resolved.conf":
        settings += f"DNS={UPSTREAM}\n"
    elif upstream == "resolv.conf":
        (host.directory / "resolv.conf").write_text(f"nameserver {UPSTREAM}\n")
    (host.directory / "resolved.conf").write_text(settings)
    host.run("cp resolved.conf /etc/systemd")
    host.start("systemd-resolved")
    await_true("resolved", partial(host.run, "resolvectl status"))
    if upstream == "interface":
        host.run(f"resolvectl dns eth0 {UPSTREAM}")
    await_equal(partial(host.resolve, "example.com"), EXTERNAL)

    for command in recipe("ExecStart"):
        host.run(command)

    await_equal(partial(host.resolve, "web.service.consul"), INSTANCE)
    for _ in range(3):
        assert host.resolve("example.com") == EXTERNAL
        assert host.resolve("web.service.consul") == INSTANCE

    for command in recipe("ExecStopPost"):
        host.run(command)
    assert host.resolve("example.com") == EXTERNAL

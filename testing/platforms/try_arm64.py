"""Runs the ARM64 package under qemu-user, in a cluster with the x86-64 one. See README.md."""

import json
import os
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

HERE = Path(__file__).parent
WAIT_SECONDS = 900
ROWS = 1000

# They save emulation time, and do not affect whether the cache is used.
EMULATED_OPTIONS = "-XX:TieredStopAtLevel=1 -XX:G1PeriodicGCInterval=0 -Xms256m -Xmn128m"

# Without binfmt_misc, the kernel runs neither the JVM nor the helper with which it starts programs.
JAVA_WRAPPER = """#!/bin/sh
exec qemu-aarch64-static -cpu cortex-a53 -L '{root}' "$0.arm64" \
-Djdk.lang.Process.launchMechanism=FORK "$@"
"""

SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, i INTEGER, r REAL, s TEXT, b BLOB);"
INSERT = f"""
    INSERT INTO t WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c WHERE n < {ROWS})
    SELECT n * {{sign}}, (9223372036854775807 - n) * {{sign}}, 1e300 / n, char(128512) || n,
        randomblob(9) FROM c
"""
SELECT = "SELECT id, i, r, s, hex(b) FROM t ORDER BY id"


class Host:
    """The unpacked Debian package of one architecture, and its node."""

    def __init__(self, package: Path, directory: Path, ip: str, java_options: str = "") -> None:
        subprocess.run(["dpkg-deb", "--extract", package, directory], check=True)
        self.app = directory / "usr/lib/verdigris"
        self.directory = directory
        self._ip = ip
        self._config = directory / "config.toml"
        # With AOTMode=on, the JVM fails if the cache is unusable.
        self._environment = os.environ | {"VERDIGRIS_JAVA_OPTS": f"-XX:AOTMode=on {java_options}"}
        self._environment.pop("VERDIGRIS_JAVA_HOME", None)

    def _command(self, *arguments: str) -> list[str | Path]:
        return [self.app / "bin/verdigris", *arguments, "--config", self._config]

    def run(self, *arguments: str) -> str:
        return subprocess.check_output(self._command(*arguments), env=self._environment, text=True)

    def set_up(self, *command: str) -> str:
        """Runs `init` or `join`, and returns the last word of its output."""
        output = self.run(
            *command,
            "--no-start",
            f"--name={self.directory.name}",
            f"--advertise={self._ip}",
            f"--api-addr={self._ip}:8080",
        )
        service = {"name": "web", "check": {"args": ["true"], "interval": "10s", "timeout": "60s"}}
        (self.directory / "web.json").write_text(json.dumps({"service": service}))
        (self.directory / "schema/t.sql").write_text(SCHEMA)
        section = "[discovery]\n"
        settings = f"""
            dns_addr = "{self._ip}:8600"
            consul_api_addr = "{self._ip}:8500"
            service_paths = ["{self.directory}/web.json"]
        """
        self._config.write_text(self._config.read_text().replace(section, section + settings))
        return output.rpartition(" ")[2].strip()

    def addresses(self) -> set[str]:
        dig = ["dig", "+short", f"@{self._ip}", "-p", "8600", "web.service.consul"]
        return set(subprocess.run(dig, capture_output=True, text=True, check=False).stdout.split())

    @contextmanager
    def running(self) -> Iterator[None]:
        log = self.directory / "log"
        with log.open("w") as output:
            node = subprocess.Popen(
                self._command("agent"), env=self._environment, stdout=output, stderr=output
            )
        try:
            expect(
                f"start on {self.directory.name}",
                lambda: node.poll() is not None or "ready actor=" in log.read_text(),
            )
            yield
            node.terminate()
            expect(f"stop on {self.directory.name}", lambda: node.poll() == 0)
        except BaseException:
            print(log.read_text(), file=sys.stderr)
            raise
        finally:
            node.kill()
            node.wait()


def expect(title: str, condition: Callable[[], bool]) -> None:
    deadline = time.monotonic() + WAIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"try-release: {title}: FAILED")
        time.sleep(1)
    print(f"try-release: {title}: passed", flush=True)


def emulate(host: Host, package: Path, root: Path) -> None:
    """The JVM gets only the libraries that the package depends on."""
    depends = subprocess.check_output(["dpkg-deb", "--field", package, "Depends"], text=True)
    subprocess.run([HERE / "make-arm64-root", root, depends.strip()], check=True)
    java = host.app / "runtime/bin/java"
    java.rename(java.with_suffix(".arm64"))
    java.write_text(JAVA_WRAPPER.format(root=root))
    java.chmod(0o755)


def try_cluster(x86: Host, arm: Host, ips: set[str]) -> None:
    expect("instances on both", lambda: x86.addresses() == ips and arm.addresses() == ips)
    x86.run("exec", INSERT.format(sign=1))
    arm.run("exec", INSERT.format(sign=-1))
    expect("rows from ARM64", lambda: len(x86.run("query", SELECT).splitlines()) == 2 * ROWS)
    expect("equal rows", lambda: arm.run("query", SELECT) == x86.run("query", SELECT))
    x86.run("cluster", "verify")
    backup = str(arm.directory / "backup.db")
    arm.run("backup", backup)
    x86.run("db", "check", "--db-path", backup)
    expect("one cache", lambda: len(list(arm.app.glob("cache/*.aot"))) == 1)


def main(release: Path) -> None:
    packages = {each.stem.rpartition("_")[2]: each for each in release.glob("*.deb")}
    if "arm64" not in packages or "amd64" not in packages:
        raise SystemExit(f"try-release: {release} lacks an architecture; see combine-releases")
    with TemporaryDirectory() as name:
        work = Path(name)
        ips = "127.0.64.1", "127.0.64.2"
        x86 = Host(packages["amd64"], work / "amd64", ips[0])
        arm = Host(packages["arm64"], work / "arm64", ips[1], EMULATED_OPTIONS)
        emulate(arm, packages["arm64"], work / "root")
        token = x86.set_up("init")
        with x86.running():
            arm.set_up("join", token, "--timeout=600s")
            with arm.running():
                try_cluster(x86, arm, set(ips))


if __name__ == "__main__":
    main(Path(sys.argv[1]))

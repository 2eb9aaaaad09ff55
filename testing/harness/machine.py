"""A host with its own network, host name and system directories, and the files of the package."""

import os
import signal
from contextlib import suppress
from pathlib import Path

from harness import launchers
from harness.network import Network
from harness.processes import Command, Process, run

# What the host changes in these directories stays in its memory.
_BOOT = """
hostname "$1"
mount -t tmpfs tmpfs /run
for directory in /etc /var/lib; do
    layer=/run/layers$directory
    mkdir -p $layer/upper $layer/work
    options=lowerdir=$directory,upperdir=$layer/upper,workdir=$layer/work
    mount -t overlay -o $options overlay $directory
done
mkdir -p /run/bin /run/verdigris /var/lib/verdigris /etc/verdigris/schema /etc/verdigris/config.d
cp "$2" /etc/verdigris
printf '#!/bin/sh\\nexec "%s" "$@"\\n' "$3" >/run/bin/verdigris
chmod +x /run/bin/verdigris
id verdigris || useradd --system --user-group --no-log-init verdigris
echo booted
exec sleep infinity
"""


class Machine:
    """The host at `10.0.0.NUMBER`. It has no systemd until `enable_service` is called."""

    def __init__(self, name: str, number: int, network: Network, directory: Path) -> None:
        self.name = name
        self.ip = f"10.0.0.{number}"
        self._directory = directory / f"{number}-{name}"
        self._directory.mkdir()
        self.journal = self._directory / "agent.log"
        self.network = network.add_host(number)
        self.network.ip("address flush dev tunnel")
        self.network.ip(f"address add {self.ip}/24 dev tunnel")
        network.connect(number)
        config = launchers.REPOSITORY / "build/packaging/config.toml"
        boot = self.network.command("unshare", "--mount", "--uts", "sh", "-ec", _BOOT, "sh")
        self._processes = [
            Process([*boot, name, config, launchers.current()], self._directory / "boot.log")
        ]

    def enable_service(self) -> None:
        """Installs a mock of `systemctl`, and starts the node, which may fail, as at a boot."""
        self.journal.touch()
        self.run(
            f"""
            mkdir -p /run/systemd/system
            ln -s {self.journal} /run/journal
            ln -s {Path(__file__).with_name("systemctl")} /run/bin
            systemctl start verdigris.service || true
            """
        )

    def start(self, commands: str) -> Process:
        """Runs commands that do not end, such as a server."""
        log = self._directory / f"{len(self._processes)}.log"
        script = f"umask 027\n{commands}\nwait"  # The mask is that of verdigris.service.
        process = Process([*self.shell(), script], log, start_new_session=True)
        self._processes.append(process)
        return process

    def run(self, commands: str) -> str:
        """Returns the standard output of commands that must succeed."""
        errors = self._directory / "errors.log"
        result = run([*self.shell(), f"exec 2>{errors}\n{commands}"])
        assert result.returncode == 0, f"{self.name}: {commands}{result.stdout}{errors.read_text()}"
        return result.stdout

    def lines(self, commands: str) -> list[str]:
        return sorted(self.run(commands).splitlines())

    def disconnect(self) -> None:
        self.network.ip("link set dev tunnel down")

    def close(self) -> None:
        """Turns the host off. Idempotent."""
        if not self._processes:
            return
        self.disconnect()
        self.run("[ ! -e /run/bin/systemctl ] || systemctl kill verdigris.service")
        boot, *started = self._processes
        for process in started:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()
        boot.kill()
        self._processes = []

    def shell(self) -> Command:
        """Returns the command that runs its further argument as a script on this host."""
        boot = self._processes[0]
        boot.await_output("booted")
        enter = ["nsenter", f"--target={boot.pid}", "--mount", "--uts", "--net", "--wd"]
        return [*enter, "env", f"PATH=/run/bin:{os.environ['PATH']}", "bash", "-ec"]

"""Hosts that boot from one image, and the files of examples/ansible that set them up."""

import json
import re
import shlex
import shutil
from contextlib import ExitStack, closing
from pathlib import Path

import yaml

from harness import launchers
from harness.machine import Machine
from harness.network import Network
from harness.processes import run

# Ansible's connection plugin passes the host and the command last.
_SSH = """#!/bin/bash
exec "$(dirname "$0")/shell-${@: -2:1}" "${@: -1}"
"""


class ImageFleet:
    """A private cloud: machines, an image, and the DNS name `members.example`."""

    def __init__(self, network: Network, directory: Path) -> None:
        self.example = directory / "ansible"
        shutil.copytree(
            launchers.REPOSITORY / "examples/ansible",
            self.example,
            ignore=shutil.ignore_patterns("secrets"),
        )
        self._network = network
        self._directory = directory
        self._image = directory / "image.tar"
        self._records = directory / "hosts"
        self._machines = ExitStack()
        self._count = 0
        self.publish()
        _write_script(directory / "ssh", _SSH)

    def boot(self, name: str) -> Machine:
        """Starts a host with the image's files, if there is one, and with its application."""
        self._count += 1
        host = Machine(name, self._count, self._network, self._directory)
        self._machines.enter_context(closing(host))
        host.run(f"mount --bind {self._records} /etc/hosts")
        if self._image.exists():
            host.run(f"tar -C / -xf {self._image}")
        host.start("python3 -m http.server --directory /run/verdigris 8000")
        host.enable_service()
        return host

    def take_image(self, host: Machine) -> None:
        """Turns a host off, and makes its disk the image of all later hosts."""
        host.run("systemctl stop verdigris.service")
        host.run(f"tar -C / -cf {self._image} etc/verdigris var/lib/verdigris")
        host.close()

    def publish(self, *members: Machine) -> None:
        """Sets the addresses of `members.example`."""
        lines = ["127.0.0.1 localhost", *(f"{host.ip} members.example" for host in members)]
        with self._records.open("r+" if self._records.exists() else "w") as file:
            file.write("\n".join(lines).ljust(1_000) + "\n")  # A resolver never sees it empty.

    def run_cloud_init(self, host: Machine, token: str) -> str:
        """Applies the example's user data as cloud-init does, and returns the script's output."""
        data = yaml.safe_load((self.example / "cloud-init.yaml").read_text())
        assert list(data) == ["write_files"]
        for each in data["write_files"]:
            content = shlex.quote(each["content"].replace("JOIN_TOKEN", token))
            owner, group = each.get("owner", "root:root").split(":")
            options = f"-D -m {each['permissions']} -o {owner} -g {group}"
            host.run(f"printf %s {content} | install {options} /dev/stdin {each['path']}")
        return host.run("/var/lib/cloud/scripts/per-boot/verdigris 2>&1")

    def play(
        self, playbook: str, hosts: list[Machine], signers: list[Machine], *options: str
    ) -> dict[str, int]:
        """Runs a playbook that must succeed, and returns the number of changes on each host."""
        for host in hosts:
            shell = shlex.join(map(str, host.shell()))
            _write_script(self._directory / f"shell-{host.name}", f'#!/bin/sh\nexec {shell} "$1"\n')
        inventory = self._directory / "inventory.json"
        groups = {"signers": signers, "verdigris": hosts}
        inventory.write_text(
            json.dumps(
                {name: {"hosts": {h.name: {} for h in group}} for name, group in groups.items()}
            )
        )
        # By default, the controller polls its workers every millisecond, which occupies a core.
        settings = self._directory / "ansible.cfg"
        settings.write_text("[defaults]\ninternal_poll_interval = 0.05\n")
        variables = {
            "ANSIBLE_CONFIG": str(settings),
            "ANSIBLE_HOME": str(self._directory / "ansible-home"),
            "ANSIBLE_NOCOLOR": "1",
            "ANSIBLE_PIPELINING": "1",
            "ANSIBLE_PYTHON_INTERPRETER": "/usr/bin/python3",
            "ANSIBLE_REMOTE_TEMP": "/run/ansible",
            "ANSIBLE_REMOTE_USER": "root",
            "ANSIBLE_SSH_ARGS": "",
            "ANSIBLE_SSH_EXECUTABLE": str(self._directory / "ssh"),
            "ANSIBLE_SSH_TRANSFER_METHOD": "piped",
            "LC_ALL": "C.UTF-8",
        }
        command = ["ansible-playbook", "-i", str(inventory), playbook, *options]
        result = run(command, variables, cwd=self.example)
        with (self._directory / "ansible.log").open("a") as log:
            log.write(result.stdout)
        assert result.returncode == 0, result.stdout
        recap = re.findall(r"(?m)^(\S+) +: ok=\d+ +changed=(\d+)", result.stdout)
        return {name: int(changes) for name, changes in recap}

    def close(self) -> None:
        self._machines.close()


def _write_script(file: Path, text: str) -> None:
    file.write_text(text)
    file.chmod(0o755)

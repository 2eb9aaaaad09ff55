"""A Debian guest in QEMU, on a CPU that has no AVX."""

import base64
import os
import socket
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path

# Emulation is 20 times slower than the host, or more.
STEP_SECONDS = 1800

# The files that make-guest-root creates.
ROOT = Path(os.getenv("XDG_CACHE_HOME") or Path.home() / ".cache") / "verdigris-platforms/guest"


class Guest:
    """Runs one command at a time, over a serial port; see guest-shell."""

    def __init__(self, root: Path, work: Path, tap: str | None = None) -> None:
        """Without the name of a TAP device, the guest has no network."""
        self._root = root
        self._tap = tap
        self._work = work
        self._disk = work / "disk.img"
        self._qemu: subprocess.Popen[bytes] | None = None
        self._port = socket.socket(socket.AF_UNIX)
        self._lines: Iterator[str] = iter([])

    def create_disk(self, files: dict[str, Path]) -> None:
        """Copies the system, and adds the files under these names to /root."""
        subprocess.run(["mkfs.ext4", "-q", "-d", self._root, self._disk, "8G"], check=True)
        commands = "cd /root\n" + "".join(
            f'write "{path}" {name}\n' for name, path in files.items()
        )
        subprocess.run(
            ["debugfs", "-w", "-f", "-", self._disk],
            input=commands.encode(),
            capture_output=True,
            check=True,
        )

    def power_on(self) -> None:
        path = self._work / "serial.sock"
        path.unlink(missing_ok=True)
        with socket.socket(socket.AF_UNIX) as listener:
            listener.bind(str(path))
            listener.listen()
            listener.settimeout(60)
            self._qemu = subprocess.Popen(self._command(path), stdin=subprocess.DEVNULL)
            self._port, _ = listener.accept()
        self._port.settimeout(STEP_SECONDS)
        self._lines = iter(self._port.makefile(errors="replace"))
        self.read_until("@@UP")

    def _command(self, serial: Path) -> list[str | Path]:
        kernel_options = "root=/dev/vda rw console=ttyS0 quiet mitigations=off no_timer_check"
        network = ["-nic", "none"]
        if self._tap:
            network = ["-netdev", f"tap,id=n,ifname={self._tap},script=no,downscript=no"]
            network += ["-device", "virtio-net-pci,netdev=n,romfile="]
        return [
            "qemu-system-x86_64",
            *("-accel", "tcg,tb-size=1024", "-cpu", "Nehalem", "-smp", "1", "-m", "3072"),
            *network,
            *("-display", "none", "-vga", "none", "-device", "virtio-rng-pci"),
            *("-kernel", self._root / "vmlinuz", "-initrd", self._root / "initrd.img"),
            *("-append", f"{kernel_options} tsc=reliable net.ifnames=0"),
            *("-drive", f"file={self._disk},format=raw,if=virtio"),
            *("-serial", f"file:{self._work}/console.log", "-serial", f"unix:{serial}"),
        ]

    def cut_power(self) -> None:
        if self._qemu:
            self._qemu.kill()
            self._qemu.wait()
        self._port.close()

    def reboot(self) -> None:
        self.start("systemctl reboot")
        self.read_until("@@UP")

    def start(self, script: str) -> None:
        """Starts a bash script, which ends at its first failing command."""
        self._port.sendall(base64.b64encode(script.encode()) + b"\n")

    def read_until(self, *prefixes: str) -> list[str]:
        """Returns the next lines of output, up to one that has a prefix."""
        lines = []
        for line in self._lines:
            lines.append(line.rstrip())
            if line.startswith(prefixes):
                return lines
        raise EOFError("the guest has stopped:\n" + "\n".join(lines))

    def run(self, title: str, script: str) -> str:
        """Returns the output of a script that must succeed."""
        begin = time.monotonic()
        self.start(script)
        *lines, status = self.read_until("@@END")
        output = "\n".join(lines).strip()
        if status != "@@END 0":
            self.start("journalctl --no-pager --boot --lines 60")
            journal = "\n".join(self.read_until("@@END")[:-1])
            raise SystemExit(f"{output}\n{journal}\ntry-release: {title}: FAILED")
        print(f"try-release: {title}: passed in {time.monotonic() - begin:.0f} s", flush=True)
        return output

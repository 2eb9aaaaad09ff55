"""A file system whose free space a test controls."""

import shutil
import subprocess
from pathlib import Path


class Disk:
    """A tmpfs over a directory. The suite must run in a mount namespace of its own."""

    def __init__(self, directory: Path) -> None:
        self._directory = directory
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=1g", "tmpfs", directory], check=True)

    def set_free(self, megabytes: int) -> None:
        size = shutil.disk_usage(self._directory).used + megabytes * 2**20
        subprocess.run(["mount", "-o", f"remount,size={size}", self._directory], check=True)

    def close(self) -> None:
        subprocess.run(["umount", "--lazy", self._directory], check=True)

"""Programs that conda-forge lacks. Their versions are those of the Debian release."""

import os
import shutil
import subprocess
from pathlib import Path

_PACKAGES = {"dig": "bind9-dnsutils", "dnsmasq": "dnsmasq-base", "haproxy": "haproxy"}


def program(name: str) -> Path:
    """Returns an installed program. In CI, it installs a missing one."""
    search_path = f"{os.environ['PATH']}:/usr/sbin"
    if not shutil.which(name, path=search_path) and os.environ.get("CI") and os.geteuid() == 0:
        install = ["apt-get", "install", "-qy", "--no-install-recommends", _PACKAGES[name]]
        subprocess.run(["apt-get", "update", "-q"], check=True)
        subprocess.run(install, check=True, env={**os.environ, "DEBIAN_FRONTEND": "noninteractive"})
    found = shutil.which(name, path=search_path)
    if not found:
        raise FileNotFoundError(f"{name} is not installed: run `apt-get install {_PACKAGES[name]}`")
    return Path(found)

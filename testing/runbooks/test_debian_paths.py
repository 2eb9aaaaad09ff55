"""docs/getting-started/install.md: the paths of new and existing installations.

dpkg installs a package with the real scripts and a stub for the program, on a temporary overlay of
this machine's directories.
"""

import shutil
import subprocess
from pathlib import Path

import pytest

from harness.launchers import REPOSITORY

PACKAGING = REPOSITORY / "build/packaging"
# Like the package of version 0.3.0, this one has its configuration as a conffile.
EARLIER = """
mkdir -p old/DEBIAN old/etc/corrosion/schema && cd old
echo '# packaged' >etc/corrosion/config.toml && echo /etc/corrosion/config.toml >DEBIAN/conffiles
printf 'Package: verdigris\\nVersion: 0\\nArchitecture: all\\n' >DEBIAN/control
cd .. && dpkg-deb --build old old.deb && dpkg --install old.deb
"""
INSTALL = "dpkg --install verdigris_*.deb\n"


@pytest.fixture(scope="module")
def package(tmp_path_factory: pytest.TempPathFactory) -> Path:
    directory = tmp_path_factory.mktemp("package")
    app = directory / "app"
    (app / "etc").mkdir(parents=True)
    for name in "LICENSE", "THIRD-PARTY.txt":
        (app / name).touch()
    for file in PACKAGING / "config.toml", *PACKAGING.glob("*.service"):
        shutil.copy(file, app / "etc")
    subprocess.run([PACKAGING / "make-deb", app, "1", "0", "libc6", directory], check=True)
    return directory


def run_on_host(package: Path, script: str) -> None:
    options = ["--unshare-pid", "--unshare-net", "--ro-bind", "/", "/", "--dev", "/dev"]
    options += ["--proc", "/proc", "--tmpfs", "/run", "--tmpfs", "/tmp", "--chdir", "/tmp"]
    for directory in "/etc", "/usr", "/var":
        options += ["--overlay-src", directory, "--tmp-overlay", directory]
    options += ["--ro-bind", str(package), "/mnt"]
    subprocess.run(["bwrap", *options, "sh", "-exc", f"cp /mnt/*.deb .\n{script}"], check=True)


def start_service() -> str:
    """Returns what systemd does before it starts the node."""
    lines = (PACKAGING / "verdigris.service").read_text().splitlines()
    steps = [each.split("=+", 1)[1] for each in lines if each.startswith("ExecStartPre=+")]
    return "\n".join(["mkdir -p /run/verdigris", *steps, ""])


def test_new_installation_links_the_old_paths(package: Path) -> None:
    checks = """
    grep /run/verdigris/admin.sock /etc/verdigris/config.toml
    test /etc/corrosion/schema -ef /etc/verdigris/schema
    test /run/corrosion -ef /run/verdigris
    mkdir -p /etc/verdigris/gateway/schema
    (cd /etc/verdigris && touch cluster-ca.pem gateway/cluster-ca.pem gateway/config.toml)
    (cd /etc/verdigris && touch config.toml.1798761600.bak)
    (cd /etc/verdigris/config.d && touch 00-consul.toml zz-consul-take-over.toml)
    dpkg --purge verdigris
    test ! -L /etc/corrosion
    test ! -e /etc/verdigris
    """
    run_on_host(package, INSTALL + start_service() * 2 + checks)


def test_upgrade_keeps_the_old_paths(package: Path) -> None:
    edit = "echo '# edited' >>/etc/corrosion/config.toml\n"
    checks = """
    grep edited /etc/corrosion/config.toml
    test -d /etc/corrosion/schema
    test ! -e /etc/verdigris/config.toml
    test -d /run/corrosion
    test ! -L /run/corrosion
    """
    run_on_host(package, EARLIER + edit + INSTALL + start_service() + checks)


def test_upgrade_restarts_the_service_once_after_unpacking(package: Path) -> None:
    record_calls = """
    mkdir -p /run/systemd/system
    printf '#!/bin/sh\\necho "$*" >>/tmp/calls\\n' >/usr/bin/deb-systemd-invoke
    printf '#!/bin/sh\\nexit 1\\n' >/usr/bin/systemctl
    """
    checks = """
    : >calls
    dpkg --unpack verdigris_*.deb
    test ! -s calls
    dpkg --configure verdigris
    test "$(cat calls)" = 'restart verdigris.service'
    dpkg --remove verdigris
    grep '^stop .*verdigris.service' calls
    """
    run_on_host(package, INSTALL + record_calls + checks)


def test_upgrade_ends_although_the_start_hangs(package: Path) -> None:
    checks = """
    mkdir -p /run/systemd/system
    printf '#!/bin/sh\\nsleep 120\\n' >/usr/bin/deb-systemd-invoke
    printf '#!/bin/sh\\nexit 1\\n' >/usr/bin/systemctl
    dpkg --unpack verdigris_*.deb
    sed -i 's/timeout 180/timeout 0.1/' /var/lib/dpkg/info/verdigris.postinst
    dpkg --configure verdigris 2>errors
    grep 'verdigris.service is still starting' errors
    """
    run_on_host(package, INSTALL + checks)

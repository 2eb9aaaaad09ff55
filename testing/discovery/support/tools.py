"""Installs pinned versions of programs into the cache directory, on first use."""

import hashlib
import os
import shutil
import subprocess
from collections.abc import Callable
from functools import cache
from pathlib import Path

from harness import launchers
from harness.launchers import REPOSITORY

SUITE = Path(__file__).resolve().parent.parent
CACHE = Path(os.getenv("VERDIGRIS_DISCOVERY_CACHE") or launchers.CACHE / "verdigris-discovery")

CONDA_VERSIONS = {
    "consul": "1.7.3",
    "coredns": "1.8.4",
    "nomad": "1.11.3",
    "prometheus": "2.34.0",
    "traefik": "3.7.1",
}


def installed(name: str, install: Callable[[Path], object]) -> Path:
    """Returns the cache directory `name`, after filling it with `install` if it is incomplete."""
    directory = CACHE / name
    marker = CACHE / f"{name}.installed"
    if not (marker.exists() and directory.exists()):
        shutil.rmtree(directory, ignore_errors=True)
        CACHE.mkdir(parents=True, exist_ok=True)
        install(directory)
        marker.touch()
    return directory


def conda(package: str, program: str | None = None) -> Path:
    """Returns a program of a conda-forge package that is listed in CONDA_VERSIONS."""
    version = CONDA_VERSIONS[package]

    def install(prefix: Path) -> None:
        channel = ["--override-channels", "--channel", "conda-forge"]
        _run("micromamba", "create", "-qy", "--prefix", prefix, *channel, f"{package}={version}")

    return installed(f"{package}-{version}", install) / "bin" / (program or package)


@cache
def go(package: str) -> Path:
    """Builds a command at the version in go/go.mod. Go's own cache makes a rebuild fast."""
    program = CACHE / "go" / package.rsplit("/", 1)[-1]
    _run("go", "build", "-buildvcs=false", "-o", program, package, cwd=SUITE / "go")
    return program


@cache
def java_application(name: str, main_class: str) -> list[str | Path]:
    """Returns the command that starts the application in a directory of the suite."""
    pom = SUITE / name / "pom.xml"

    def install(directory: Path) -> None:
        _run(
            "mvn",
            "-B",
            "-q",
            "-f",
            pom,
            "dependency:copy-dependencies",
            f"-DoutputDirectory={directory}",
        )

    libraries = installed(f"{name}-{_digest(pom)}", install)
    jdk = Path(subprocess.check_output([REPOSITORY / "build/find-jdk"], text=True).strip())
    classes = CACHE / f"{name}-classes"
    _run(
        jdk / "bin/javac",
        "-J-XX:TieredStopAtLevel=1",
        "-d",
        classes,
        "-cp",
        f"{libraries}/*",
        *pom.parent.glob("*.java"),
    )
    options = ["-XX:TieredStopAtLevel=1", "-cp", f"{classes}:{libraries}/*"]
    return [jdk / "bin/java", *options, main_class]


def node_modules() -> Path:
    """Returns the directory with the packages of node/package.json."""
    manifest = SUITE / "node/package.json"

    def install(directory: Path) -> None:
        directory.mkdir()
        shutil.copy(manifest, directory)
        _run("npm", "install", "--silent", "--ignore-scripts", "--no-audit", cwd=directory)

    return installed(f"node-{_digest(manifest)}", install) / "node_modules"


def _digest(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()[:12]


def _run(*command: str | Path, cwd: Path = SUITE) -> None:
    subprocess.run(command, cwd=cwd, check=True)

"""Finds the `verdigris` commands under test."""

import os
import subprocess
from functools import cache
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
CACHE = Path(os.getenv("XDG_CACHE_HOME") or Path.home() / ".cache")
COMMITS = {
    "0.1.0": "88a1a334",
    "0.2.0": "f242e8e4",
    "0.3.0": "f63b2a88",
    "0.4.0": "fdd6cdf7",
    "0.5.0": "8120124e",
    "0.6.0": "b81087c8",
    "0.7.0": "87655a91",
}
PREVIOUS_VERSION = list(COMMITS)[-1]


def current() -> Path:
    """Returns the launcher that VERDIGRIS specifies, or that of the built distribution."""
    launcher = Path(
        os.environ.get("VERDIGRIS") or REPOSITORY / "cli/target/dist/verdigris/bin/verdigris"
    )
    if not launcher.is_file():
        raise FileNotFoundError(f"{launcher} does not exist: run `mvn package`, or set VERDIGRIS")
    return launcher.absolute()


def previous() -> Path:
    return release(PREVIOUS_VERSION)


@cache
def release(version: str) -> Path:
    """Builds a release from the Git history, unless VERDIGRIS_PREVIOUS specifies its launcher."""
    if version == PREVIOUS_VERSION and (specified := os.getenv("VERDIGRIS_PREVIOUS")):
        return Path(specified)
    build = REPOSITORY / "testing/upgrade/build-release"
    return Path(subprocess.check_output([build, COMMITS[version]], text=True).strip())

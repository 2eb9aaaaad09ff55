"""Finds the `verdigris` commands under test."""

import os
import subprocess
from functools import cache
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[3]
_PREVIOUS_RELEASE = "f242e8e4"  # 0.2.0


def current() -> Path:
    """Returns the launcher that VERDIGRIS specifies, or that of the built distribution."""
    launcher = Path(
        os.environ.get("VERDIGRIS") or REPOSITORY / "cli/target/dist/verdigris/bin/verdigris"
    )
    if not launcher.is_file():
        raise FileNotFoundError(f"{launcher} does not exist: run `mvn package`, or set VERDIGRIS")
    return launcher


@cache
def previous() -> Path:
    """Returns the launcher that VERDIGRIS_PREVIOUS specifies, or builds the previous release."""
    return Path(
        os.environ.get("VERDIGRIS_PREVIOUS")
        or subprocess.check_output(
            [REPOSITORY / "testing/upgrade/build-release", _PREVIOUS_RELEASE], text=True
        ).strip()
    )

"""Runs PostgreSQL's client programs."""

import os
import subprocess
from collections.abc import Mapping

Server = Mapping[str, str]
"""The environment variables with which libpq connects to a server."""

PROGRAM_SECONDS_MAX = 120


class ProgramError(Exception):
    """A program exited with an error."""


def execute(server: Server, *command: str, stdin: str = "") -> str:
    """Returns the standard output of a program, which must succeed."""
    result = subprocess.run(
        command,
        input=stdin,
        env={**os.environ, **server, "PGTZ": "UTC", "PGCLIENTENCODING": "UTF8"},
        capture_output=True,
        encoding="utf-8",
        timeout=PROGRAM_SECONDS_MAX,
        check=False,
    )
    if result.returncode != 0:
        raise ProgramError(f"{command[0]}: {' '.join(result.stderr.split())}")
    return result.stdout


def psql(server: Server, script: str) -> list[str]:
    """Runs a script up to its first error, and returns the rows."""
    options = ["--no-psqlrc", "--no-align", "--tuples-only", "--quiet", "--pset=null=NULL"]
    return execute(server, "psql", *options, "--set=ON_ERROR_STOP=1", stdin=script).splitlines()

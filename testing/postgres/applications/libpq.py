"""Runs PostgreSQL's client programs."""

import os
import re
import subprocess
from collections.abc import Mapping, Sequence

Server = Mapping[str, str]
"""The environment variables with which libpq connects to a server."""

PROGRAM_SECONDS_MAX = 120
SEPARATOR = "end of statement"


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


def transcript(server: Server, statements: Sequence[str]) -> list[list[str]]:
    """Runs statements in one session, and returns the rows or the error fields of each."""
    script = "".join(f"{statement}\n\\echo {SEPARATOR}\n" for statement in statements)
    command = "psql --no-psqlrc --no-align --tuples-only --quiet --set=VERBOSITY=verbose 2>&1"
    output = execute(server, "sh", "-c", command, stdin=script)
    return [
        [
            re.sub(r"^(ERROR:  \w+):.*", r"\1", line)
            for line in part.splitlines()
            if _is_result(line)
        ]
        for part in output.split(f"{SEPARATOR}\n")[:-1]
    ]


def _is_result(line: str) -> bool:
    return line.startswith("ERROR") or not re.match(
        r"(NOTICE|WARNING|DETAIL|HINT|LOCATION|LINE \d+|drop cascades|.* depends on ).*|\s*\^$",
        line,
    )

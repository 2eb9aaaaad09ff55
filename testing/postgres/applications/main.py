"""Runs each application on two nodes, then checks replication and `pg_dump`."""

import argparse
import os
import signal
import sys
import time
import tomllib
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import cluster
import database
from harness.workspaces import keep_logs, workspace
from libpq import ProgramError, Server

import clients
import matrix
import postgresql
from parts import Failure, Login

HERE = Path(__file__).resolve().parent
INSTALLERS_MAX = 3


def main() -> int:
    known = clients.found(HERE)
    arguments = _arguments(list(known))
    results: list[clients.Result] = []
    with ExitStack() as stack:
        directory = stack.enter_context(workspace("applications"))
        directory.chmod(0o711)  # PostgreSQL does not run as root.
        # Installing mostly waits for the network, so it overlaps with the earlier applications.
        installers = stack.enter_context(ThreadPoolExecutor(INSTALLERS_MAX))
        folders = dict.fromkeys(known[name].folder for name in arguments.applications or known)
        installed = {folder: installers.submit(clients.prepared, folder) for folder in folders}
        reference = stack.enter_context(postgresql.running(directory))
        login: Login
        if arguments.postgres:
            (directory / "subject").mkdir()
            login = stack.enter_context(postgresql.running(directory / "subject"))
        else:
            login = stack.enter_context(cluster.running(directory))
        second_port = login.second_port if isinstance(login, cluster.Login) else login.port
        os.environ["SECOND_PGPORT"] = str(second_port)
        os.environ["REFERENCE_PGPORT"] = str(reference.port)
        os.environ["REFERENCE_PGSSLROOTCERT"] = str(reference.authority)
        print(f"Applications on {login.server}, compared with {reference.server}", flush=True)
        for name in arguments.applications or known:
            start = time.monotonic()
            installed[known[name].folder].result()
            results.append(_run(known[name], login, reference.variables(), directory))
            print(f"{time.monotonic() - start:4.0f} s  {matrix.line(results[-1])}", flush=True)
        if any(result.has_failed for result in results):
            print(keep_logs(directory))
    print(matrix.summary(results))
    return 1 if any(result.has_failed for result in results) else 0


def _run(client: clients.Client, login: Login, reference: Server, scratch: Path) -> clients.Result:
    database.clear(reference)
    database.clear(login.variables())
    if isinstance(login, cluster.Login) and (difference := cluster.difference(login)):
        raise Failure(f"the nodes were not empty before {client.name}: {difference}")
    cases = tomllib.loads((client.folder / "clients.toml").read_text())["cases"]
    result = clients.tried(client, login, scratch, cases)
    if isinstance(login, cluster.Login):
        result.cases["everywhere"] = _outcome(lambda: cluster.difference(login))
    second = {**login.variables(), "PGPORT": os.environ["SECOND_PGPORT"]}
    result.cases["pg_dump"] = _outcome(lambda: database.dump_difference(second, reference))
    return result


def _outcome(find_difference: Callable[[], str]) -> tuple[str, str]:
    try:
        difference = find_difference()
    except ProgramError as error:
        difference = str(error)
    return ("failed" if difference else "ok", difference)


def _arguments(names: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="run",
        description="Runs frameworks and tools against a cluster of two nodes.",
        epilog=f"Applications: {', '.join(names)}. The default is all of them.",
    )
    parser.add_argument(
        "--postgres", action="store_true", help="validate the cases against PostgreSQL instead"
    )
    parser.add_argument("applications", nargs="*", metavar="APPLICATION", help="run only these")
    arguments = parser.parse_args()
    if unknown := sorted(set(arguments.applications) - set(names)):
        parser.error(f"unknown application {', '.join(unknown)}; choose from {', '.join(names)}")
    return arguments


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # Unwinding stops the servers.
    try:
        sys.exit(main())
    except (Failure, ProgramError) as failure:
        sys.exit(f"run: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)

"""Installs clients of PostgreSQL and runs the same cases with each."""

import argparse
import signal
import sys
from pathlib import Path

import clients
import matrix
import node
import postgresql
from clients import Result
from harness.workspaces import keep_logs, workspace
from parts import Failure

HERE = Path(__file__).resolve().parent.parent


def main() -> int:
    known = clients.found(HERE)
    arguments = _arguments(list(known))
    chosen = {name: known[name] for name in arguments.clients or known}
    with workspace("clients") as folder:
        folder.chmod(0o711)  # PostgreSQL runs as another user than root
        server = postgresql.running if arguments.postgres else node.running
        results: list[Result] = []
        with server(folder) as login:
            print(f"Cases against {login.server} on port {login.port}", flush=True)
            for client in chosen.values():
                results.append(clients.tried(client, login, folder))
                print(matrix.line(results[-1]), flush=True)
        if any(result.has_failed for result in results):
            print(keep_logs(folder))
    if arguments.write:
        matrix.write(HERE.parent.parent.parent / "docs/reference/postgres-clients.md", results)
    failed = sum(result.has_failed for result in results)
    print(matrix.summary(results))
    return 1 if failed else 0


def _arguments(names: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="run",
        description="Lets real clients of PostgreSQL do the same cases against a node of ours.",
        epilog=f"Clients: {', '.join(names)}. Without a name all are run.",
    )
    parser.add_argument(
        "--postgres", action="store_true", help="against a real PostgreSQL, where all must pass"
    )
    parser.add_argument(
        "--write", action="store_true", help="put the matrix into docs/reference/postgres-clients.md"
    )
    parser.add_argument("clients", nargs="*", metavar="CLIENT", help="only these")
    arguments = parser.parse_args()
    if unknown := sorted(set(arguments.clients) - set(names)):
        parser.error(f"there is no client {', '.join(unknown)}; there are {', '.join(names)}")
    if arguments.write and (arguments.postgres or arguments.clients):
        parser.error("--write is for all clients against a node")
    return arguments


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that what was started ends, too
    try:
        sys.exit(main())
    except Failure as failure:
        sys.exit(f"run: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)

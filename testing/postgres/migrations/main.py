"""Has migration tools make their tables in a cluster, and looks whether all nodes have them."""

import argparse
import signal
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "clients" / "runner"))

import cluster  # noqa: E402

import clients  # noqa: E402
import matrix  # noqa: E402
import postgresql  # noqa: E402
from parts import Failure  # noqa: E402

CASES = ("up", "again", "rows", "down")


def main() -> int:
    known = clients.found(HERE)
    arguments = _arguments(list(known))
    failed = 0
    with tempfile.TemporaryDirectory(prefix="migrations-") as made:
        folder = Path(made)
        folder.chmod(0o711)  # PostgreSQL runs as another user than root
        server = postgresql.running if arguments.postgres else cluster.running
        with server(folder) as login:
            print(f"Migrations at {login.server} on port {login.port}", flush=True)
            for name in arguments.tools or known:
                result = clients.tried(known[name], login, folder, CASES)
                if isinstance(login, cluster.Login):
                    difference = cluster.difference(login)
                    result.cases["everywhere"] = ("failed" if difference else "ok", difference)
                print(matrix.line(result), flush=True)
                failed += result.has_failed
    print(f"{failed} tools failed" if failed else "All is well.")
    return 1 if failed else 0


def _arguments(names: list[str]) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="run",
        description="Has migration tools make their tables at one of two nodes of ours.",
        epilog=f"Tools: {', '.join(names)}. Without a name all are run.",
    )
    parser.add_argument(
        "--postgres", action="store_true", help="at a real PostgreSQL, where all must pass"
    )
    parser.add_argument("tools", nargs="*", metavar="TOOL", help="only these")
    arguments = parser.parse_args()
    if unknown := sorted(set(arguments.tools) - set(names)):
        parser.error(f"there is no tool {', '.join(unknown)}; there are {', '.join(names)}")
    return arguments


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # so that what was started ends, too
    try:
        sys.exit(main())
    except Failure as failure:
        sys.exit(f"run: {failure}")
    except KeyboardInterrupt:
        sys.exit(130)

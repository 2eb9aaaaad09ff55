"""Measures the figures of the README and docs/performance.md, and writes their tables and charts.

Without names, it performs each run that has no result of this release yet, so an interrupted
command resumes. It needs an otherwise idle machine, and root for the accuracy.
"""

import argparse
import subprocess
import sys
from pathlib import Path

from figures import pages, runs


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="bench/figures", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="RUN", help=", ".join(runs.ARGUMENTS))
    parser.add_argument("--corrosion", type=Path, metavar="FILE", help="Corrosion's executable")
    parser.add_argument(
        "--previous",
        type=Path,
        metavar="LAUNCHER",
        help="an earlier release, for links and routing",
    )
    parser.add_argument("--write", action="store_true", help="only write the stored results")
    parser.add_argument("--check", action="store_true", help="only check that they are written")
    options = parser.parse_args()
    if unknown := [name for name in options.names if name not in runs.ARGUMENTS]:
        parser.error(f"no run is named {unknown[0]}; see --help")
    if "corrosion" in options.names and not options.corrosion:
        parser.error("the run corrosion needs --corrosion FILE")
    for program in options.corrosion, options.previous:
        if program and not program.is_file():
            parser.error(f"{program} is not a file")
    return options


def measure(names: list[str], corrosion: Path | None, previous: Path | None) -> list[str]:
    """Returns the runs that have failed. They keep their earlier results."""
    failed = []
    for name in names:
        if name == "corrosion" and not corrosion:
            print("bench/figures: skipping corrosion, which needs --corrosion FILE", flush=True)
            continue
        print(f"bench/figures: running {name}", flush=True)
        try:
            runs.measure(name, corrosion, previous)
        except subprocess.CalledProcessError:
            failed.append(name)
    return failed


def main() -> None:
    options = parse_arguments()
    failed = []
    if not options.check and not options.write:
        names = options.names or runs.pending(runs.load(), runs.release())
        failed = measure(names, options.corrosion, options.previous)
    for path, text in pages.render(runs.load()).items():
        if not options.check:
            path.write_text(text, encoding="utf-8")
        elif path.read_text(encoding="utf-8") != text:
            sys.exit(f"{path} does not show the stored results; run `bench/figures --write`")
    if failed:
        sys.exit(f"bench/figures: these runs failed: {', '.join(failed)}")


if __name__ == "__main__":
    main()

"""Measures propagation, an import and a snapshot on emulated links. Needs root and a C compiler."""

import argparse
import json
import os
import re
import statistics
import sys
from collections.abc import Callable
from datetime import UTC, datetime
from functools import partial
from pathlib import Path

from figures.runs import version_of
from harness import launchers
from links.corrosion import CorrosionHost
from links.scenarios import Figures, measure_import, measure_snapshot, measure_thin_import

SCENARIOS: dict[str, Callable[[Path], Figures]] = {
    "import": measure_import,
    "snapshot": measure_snapshot,
    "thin": measure_thin_import,
}


def main() -> None:
    parser = argparse.ArgumentParser("bench/run links", description=__doc__)
    parser.add_argument("--verdigris", type=Path, metavar="FILE", help="measure this launcher")
    parser.add_argument("--baseline", type=Path, metavar="FILE", help="add a second launcher")
    parser.add_argument("--corrosion", type=Path, metavar="FILE", help="add its import")
    parser.add_argument("--rounds", type=int, default=3, help="default: %(default)s")
    parser.add_argument("--scenarios", nargs="+", choices=SCENARIOS, default=["import", "snapshot"])
    parser.add_argument("--json", type=Path, metavar="FILE", help="write each round's figures")
    options = parser.parse_args()

    date = datetime.now(UTC).isoformat()
    builds = {"Verdigris": options.verdigris or launchers.current()}
    if options.baseline:
        builds[version_of(options.baseline)] = options.baseline
    products = {
        name: partial(measure_verdigris, launcher.absolute(), options.scenarios)
        for name, launcher in builds.items()
    }
    if options.corrosion and "import" in options.scenarios:
        products["Corrosion"] = partial(measure_corrosion, options.corrosion.absolute())
    rounds: dict[str, list[Figures]] = {name: [] for name in products}
    for number in range(1, options.rounds + 1):
        for name, measure in products.items():
            figures = measure()
            print(f"round {number}, {name}: {figures}", file=sys.stderr, flush=True)
            rounds[name].append(figures)
    if options.json:
        report = {"bench": "links", "date": date, "machine": machine(), "rounds": rounds}
        options.json.write_text(json.dumps(report) + "\n")
    print_table(rounds)


def measure_verdigris(launcher: Path, scenarios: list[str]) -> Figures:
    figures: Figures = {}
    for scenario in scenarios:
        figures |= SCENARIOS[scenario](launcher)
    return figures


def measure_corrosion(program: Path) -> Figures:
    figures = measure_import(program, CorrosionHost)
    del figures["import_suspicions"]  # It does not log them.
    return figures


def machine() -> dict[str, object]:
    model = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    return {"processor": model[1] if model else "unknown", "processors": os.cpu_count()}


def print_table(rounds: dict[str, list[Figures]]) -> None:
    """Prints the median and the range of each figure."""
    print(f"{'':30}" + "".join(f"{name:>28}" for name in rounds))
    for figure in rounds["Verdigris"][0]:
        cells = []
        for results in rounds.values():
            values = [each[figure] for each in results if figure in each]
            cells.append(describe(values) if values else "")
        print(f"{figure:30}" + "".join(f"{cell:>28}" for cell in cells))


def describe(values: list[float]) -> str:
    return f"{statistics.median(values):.4g} ({min(values):.4g}-{max(values):.4g})"


main()

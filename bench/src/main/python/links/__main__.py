"""Measures propagation, an import and a snapshot on emulated links. Needs root and a C compiler."""

import argparse
import json
import statistics
import sys
from pathlib import Path

from harness import launchers

from links.scenarios import Figures, measure_import, measure_snapshot

SCENARIOS = {"import": measure_import, "snapshot": measure_snapshot}


def main() -> None:
    parser = argparse.ArgumentParser("bench/run links", description=__doc__)
    parser.add_argument("--verdigris", type=Path, metavar="FILE", help="measure this launcher")
    parser.add_argument("--baseline", type=Path, metavar="FILE", help="add a second launcher")
    parser.add_argument("--rounds", type=int, default=3, help="default: %(default)s")
    parser.add_argument("--scenarios", nargs="+", choices=SCENARIOS, default=list(SCENARIOS))
    parser.add_argument("--json", type=Path, metavar="FILE", help="write each round's figures")
    options = parser.parse_args()

    builds = {"verdigris": options.verdigris or launchers.current()}
    if options.baseline:
        builds["baseline"] = options.baseline
    rounds: dict[str, list[Figures]] = {name: [] for name in builds}
    for number in range(1, options.rounds + 1):
        for name, launcher in builds.items():
            figures: Figures = {}
            for scenario in options.scenarios:
                figures |= SCENARIOS[scenario](launcher.absolute())
            print(f"round {number}, {name}: {figures}", file=sys.stderr, flush=True)
            rounds[name].append(figures)
    if options.json:
        options.json.write_text(json.dumps(rounds, indent=1) + "\n")
    print_table(rounds)


def print_table(rounds: dict[str, list[Figures]]) -> None:
    """Prints the median and the range of each figure."""
    print(f"{'':30}" + "".join(f"{name:>28}" for name in rounds))
    for figure in rounds["verdigris"][0]:
        cells = []
        for results in rounds.values():
            values = [each[figure] for each in results]
            cells.append(f"{statistics.median(values):.4g} ({min(values):.4g}-{max(values):.4g})")
        print(f"{figure:30}" + "".join(f"{cell:>28}" for cell in cells))


main()

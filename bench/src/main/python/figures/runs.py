"""Runs the benchmarks, and stores each raw result with the release that it measured."""

import json
import subprocess
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

Report = dict[str, Any]

REPOSITORY = Path(__file__).resolve().parents[5]
RESULTS = REPOSITORY / "docs/performance"

DATABASE = "peers --scale 0.3 --only writes-1,writes-16,transactions,reads,memory"
ACCURACY = "accuracy --testbeds 3"

# The arguments of `bench/run` for each run.
ARGUMENTS = {
    "settled": "settled",
    "settled-800": "settled --members 800 --loads rows=200+status=20",
    "discovery": "discovery --only cold,dns,health-3",
    "receiver": "receiver --members 3 --loads idle,rows=20,rows=200",
    "receiver-800": "receiver --members 800 --loads rows=200+status=20",
    "peers": DATABASE + ",events-50,events-500,start",
    "corrosion": DATABASE + ",events-20,events-200,events-500,verdigris,corrosion",
    "routing": "routing",
    "links": "links",
    "accuracy-1": ACCURACY,
    "accuracy-2": ACCURACY,
    "accuracy-3": ACCURACY,
}


def release() -> str:
    return ElementTree.parse(REPOSITORY / "pom.xml").findtext("{*}version", "")


def load() -> dict[str, Report]:
    files = [RESULTS / f"{name}.json" for name in ARGUMENTS]
    return {file.stem: json.loads(file.read_bytes()) for file in files if file.exists()}


def pending(stored: dict[str, Report], current: str) -> list[str]:
    return [name for name in ARGUMENTS if stored.get(name, {}).get("release") != current]


def version_of(launcher: Path) -> str:
    """Returns a name such as "Verdigris 0.6.0"."""
    printed = subprocess.check_output([launcher.resolve(), "--version"], text=True)
    return f"Verdigris {printed.split()[1]}"


def measure(name: str, corrosion: Path | None, previous: Path | None) -> None:
    output = REPOSITORY / f"bench/target/{name}.json"
    command = ["bench/run", *ARGUMENTS[name].split(), "--json", str(output)]
    if name == "corrosion" and corrosion:
        command += ["--build", f"corrosion={corrosion.resolve()}"]
    if name in ("links", "routing", "settled") and corrosion:
        command += ["--corrosion", str(corrosion.resolve())]
    if name == "routing" and previous:
        command += ["--build", f"{version_of(previous)}={previous.resolve()}"]
    if name == "links" and previous:
        command += ["--baseline", str(previous.resolve())]
    subprocess.run(command, cwd=REPOSITORY, check=True)
    report = {"release": release(), **json.loads(output.read_bytes())}
    (RESULTS / output.name).write_text(json.dumps(report) + "\n")

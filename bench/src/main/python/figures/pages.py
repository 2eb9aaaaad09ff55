"""Fills the marked parts of the pages, and lists the charts."""

import re
from dataclasses import replace
from pathlib import Path

from figures import chart, selection
from figures.runs import REPOSITORY, RESULTS, Report
from figures.tables import comparison_table

PAGES = [REPOSITORY / "README.md", REPOSITORY / "docs/performance.md"]
MARKED = re.compile(r"(<!-- figures: (\w+) -->).*?(<!-- end of figures -->)", re.DOTALL)


def render(stored: dict[str, Report]) -> dict[Path, str]:
    """Returns the text that each page and chart must have."""
    faults = latest_release([each for each in stored.values() if each["bench"] == "accuracy"])
    receivers = [each for each in stored.values() if each["bench"] == "receiver"]
    long_runs = [each for each in stored.values() if each["bench"] == "settled"]
    accuracy = selection.accuracy(faults)
    discovery = selection.discovery(stored["discovery"])
    peers = selection.database(stored["peers"])
    corrosion = selection.database(stored["corrosion"])
    settled = [row for report in long_runs for row in selection.settled(report)]
    routing = selection.routing(stored["routing"])
    links = selection.links(stored["links"])
    wrong_answers = [
        replace(accuracy[name], title=title) for name, title in selection.WRONG_ANSWERS.items()
    ]
    runs = [
        (stored["links"], links),
        (stored["routing"], routing + selection.routing_by_view(stored["routing"], "Verdigris")),
        (faults[0], wrong_answers),
        (stored["discovery"], discovery),
        (stored["settled"], settled),
        (stored["corrosion"], corrosion),
    ]
    latest = latest_release([run for run, _ in runs])
    parts = {
        "headline": comparison_table(selection.headline(runs, latest[0]["release"]), missing="")
        + origin(latest),
        "links": comparison_table(links) + origin([stored["links"]]),
        "accuracy": comparison_table(list(accuracy.values()), "Wrong answers, instance-seconds")
        + origin(faults)
        + f" Runs: {len(faults)}.",
        "discovery": comparison_table(discovery) + origin([stored["discovery"]]),
        "sizing": comparison_table(settled, missing="") + origin(long_runs),
        "traffic": selection.traffic_table(receivers) + origin(receivers),
        "peers": comparison_table(peers) + origin([stored["peers"]]),
        "corrosion": comparison_table(corrosion) + origin([stored["corrosion"]]),
        "routing": comparison_table(
            routing + selection.routing_by_view(stored["routing"], selection.WITH_VIEW),
            f"{stored['routing']['machines']:,} machines",
            missing="",
        )
        + origin([stored["routing"]]),
    }
    return {
        **{page: fill(page.read_text(encoding="utf-8"), parts) for page in PAGES},
        RESULTS / "accuracy.svg": chart.render(list(accuracy.values()), "instance-seconds"),
        RESULTS / "peers.svg": chart.render(peers),
    }


def latest_release(reports: list[Report]) -> list[Report]:
    """Leaves out the runs of other releases, which must not share a median with the latest."""
    latest = max(reports, key=lambda each: each["date"])
    return [each for each in reports if each["release"] == latest["release"]]


def origin(reports: list[Report]) -> str:
    releases = " or ".join(sorted({each["release"] for each in reports}))
    machines = {
        f"{machine['processors']} cores ({machine['processor'].replace('(R)', '')})"
        for machine in (each["machine"] for each in reports)
    }
    return f"\n\nMeasured with Verdigris {releases} on {' or '.join(sorted(machines))}."


def fill(page: str, parts: dict[str, str]) -> str:
    return MARKED.sub(lambda mark: f"{mark[1]}\n\n{parts[mark[2]]}\n\n{mark[3]}", page)

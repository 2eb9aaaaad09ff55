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
    accuracy = selection.accuracy(faults)
    discovery = selection.discovery(stored["discovery"])
    peers = selection.database(stored["peers"])
    corrosion = selection.database(stored["corrosion"])
    headline = [
        replace(accuracy["total"], title="Wrong DNS answers under faults, instance-seconds"),
        replace(accuracy["starts"], title="Of those, in the restart tests"),
        *selection.headline([*discovery, *corrosion]),
    ]
    parts = {
        "headline": comparison_table(headline, missing="")
        + origin([*faults, stored["discovery"], stored["corrosion"]]),
        "accuracy": comparison_table(list(accuracy.values()), "Wrong answers, instance-seconds")
        + origin(faults)
        + f" Runs: {len(faults)}.",
        "discovery": comparison_table(discovery) + origin([stored["discovery"]]),
        "sizing": selection.sizing_table(receivers) + origin(receivers),
        "peers": comparison_table(peers) + origin([stored["peers"]]),
        "corrosion": comparison_table(corrosion) + origin([stored["corrosion"]]),
    }
    if routing := stored.get("routing"):
        parts["routing"] = (
            comparison_table(selection.routing(routing), f"{routing['machines']:,} machines")
            + origin([routing])
            + selection.routing_by_view(routing)
        )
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
    sources = {
        f"Verdigris {each['release']} on {each['machine']['processors']} cores"
        f" ({each['machine']['processor'].replace('(R)', '')})"
        for each in reports
    }
    return f"\n\nMeasured with {' and '.join(sorted(sources))}."


def fill(page: str, parts: dict[str, str]) -> str:
    return MARKED.sub(lambda mark: f"{mark[1]}\n\n{parts[mark[2]]}\n\n{mark[3]}", page)

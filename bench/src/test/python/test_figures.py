"""Tests of `bench/figures` that run no benchmark."""

import re
import subprocess
from pathlib import Path

import pytest

from figures import chart, pages, runs, selection
from figures.tables import Comparison, comparison_table, summary


def test_summary_has_two_digits_and_the_range() -> None:
    assert summary([297.9, 66_697, 0.694]) == "300 (0.69 to 67,000)"
    assert summary([101, 104]) == "100"
    assert summary([0]) == "0"


def test_only_a_lead_beyond_the_noise_wins() -> None:
    rounds = {"a": [10.0], "b": [11.0], "c": [20.0]}
    assert Comparison("time", rounds).winner() is None
    assert Comparison("rate", rounds, is_higher_better=True).winner() == "c"
    assert Comparison("time", {"a": [10.0], "c": [20.0]}).winner() == "a"


def test_overlapping_ranges_have_no_winner() -> None:
    rounds = {"a": [307.0, 313.0, 467.0], "b": [379.0, 428.0, 433.0]}
    assert Comparison("time", rounds).winner() is None
    assert Comparison("rate", rounds, is_higher_better=True).winner() is None


def test_rows_with_different_products_share_a_table() -> None:
    rows = [Comparison("x", {"a": [1.0], "b": [1.0]}), Comparison("y", {"a": [2.0], "c": [1.0]})]
    assert comparison_table(rows, missing="").splitlines()[2:] == [
        "| x | 1 | 1 |  |",
        "| y | 2 |  | **1** |",
    ]


def test_panels_with_one_unit_share_their_scale() -> None:
    panels = [Comparison("small", {"a": [1.0]}), Comparison("large", {"a": [4.0]})]
    bar = re.compile(r'<rect x=.* width="(\d+)"')
    assert bar.findall(chart.render(panels)) == ["180", "180"]
    assert bar.findall(chart.render(panels, "seconds")) == ["45", "180"]


def test_command_resumes_with_the_missing_and_the_outdated_runs() -> None:
    stored = {name: {"release": "2"} for name in runs.ARGUMENTS if name != "accuracy-3"}
    stored["peers"] = {"release": "1"}
    assert runs.pending(stored, "2") == ["peers", "accuracy-3"]


def test_runs_of_two_releases_share_no_median() -> None:
    old = {"release": "0.9.0", "date": "2027-01-01"}
    new = {"release": "0.10.0", "date": "2027-02-01"}
    assert pages.latest_release([old, new, old]) == [new]


def test_failed_run_keeps_the_stored_result(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(runs, "REPOSITORY", tmp_path)
    monkeypatch.setattr(runs, "RESULTS", tmp_path)
    (tmp_path / "peers.json").write_text('{"release": "1"}')
    (tmp_path / "bench/target").mkdir(parents=True)
    command = tmp_path / "bench/run"
    command.write_text('#!/bin/sh\nfor last; do :; done\necho {} >"$last"\nexit 1\n')
    command.chmod(0o755)

    with pytest.raises(subprocess.CalledProcessError):
        runs.measure("peers", None, None)
    assert runs.load() == {"peers": {"release": "1"}}


def test_routing_shows_the_round_with_the_view_except_for_the_update() -> None:
    def sample(product: str, value: float) -> runs.Report:
        return {"product": product, "figures": dict.fromkeys(selection.ROUTING, value)}

    results = [sample("a", 1), sample("b", 2), sample("a", 3), sample(selection.HOSTS_VIEW, 9)]
    first_rows, update, *_ = selection.routing({"results": results})
    assert first_rows.rounds == {"a": [1, 3], "b": [2], selection.WITH_VIEW: [9]}
    assert update.rounds == {"a": [1, 3], "b": [2]}


def test_links_leave_out_a_figure_that_a_product_lacks() -> None:
    ours = dict.fromkeys(selection.LINKS, 1.0)
    rounds = {"a": [ours, ours], "b": [{"quiet_p50_seconds": 2.0}]}
    median, tail, *_ = selection.links({"rounds": rounds})
    assert median.rounds == {"a": [1, 1], "b": [2]}
    assert tail.rounds == {"a": [1, 1]}


def test_headline_row_of_an_earlier_release_names_it() -> None:
    first, *others = [Comparison(title, {"Verdigris": [1.0]}) for title in selection.HEADLINE]
    rows = selection.headline([({"release": "1"}, [first]), ({"release": "2"}, others)], "2")
    assert [row.title for row in rows] == [f"{first.title} (1)", *selection.HEADLINE[1:]]


def test_settled_figures_are_the_last_windows_and_only_products_compete() -> None:
    def result(product: str, *values: float) -> runs.Report:
        windows = [dict.fromkeys(selection.COSTS, value) for value in values]
        return {"product": product, "members": 3, "load": "rows=20", "windows": windows}

    results = [
        result("Verdigris", 16, 9, 3, 4),
        result("Corrosion", 9, 8, 7),
        result(selection.SQLITE, 1, 1),
    ]
    cpu, memory, _ = selection.settled({"settled_windows": 2, "results": results})
    assert memory.rounds["Verdigris"] == [16]
    assert comparison_table([cpu]).splitlines()[::2] == [
        "|  | Verdigris | Its first minute | Corrosion | plain SQLite |",
        "| 20 writes/s: CPU, % of a core | **3.5 (3 to 4)** | 16 | 7.5 (7 to 8) | 1 |",
    ]


def test_settled_node_in_a_large_cluster_is_named_by_its_size() -> None:
    windows = [dict.fromkeys(selection.COSTS, 1)]
    result = {"product": "Verdigris", "members": 800, "load": "rows=200", "windows": windows}
    cpu, _, _ = selection.settled({"settled_windows": 1, "results": [result]})
    assert cpu.title == "800 members: CPU, % of a core"

"""Measures the time from a write to the template's file. Usage: measure_templates.py LAUNCHER...

The nodes run side by side and take turns in random order, so that noise affects all alike.
Each template has a command. Changes follow each other faster than its default minimum interval.
"""

import random
import statistics
import sys
import time
from contextlib import ExitStack
from pathlib import Path

from harness.plain import PlainNode
from harness.waiting import TIMEOUT_SECONDS
from harness.workspaces import workspace

WARM_UP_CHANGES = 20
CHANGES = 100
POLL_SECONDS = 0.0005
SCHEMA = "CREATE TABLE routes (id INTEGER NOT NULL PRIMARY KEY, port INTEGER);"
SOURCE = '<% for row in sql("SELECT port FROM routes ORDER BY id") { %><%= row.port %>\n<% } %>'
CONFIG = '[[templates]]\nsource = "{0}/routes.rhai"\ntarget = "{0}/routes"\ncommand = ["true"]'


def change_millis(node: PlainNode, port: int) -> float:
    target = node.directory / "routes"
    start = time.monotonic()
    node.execute(f"REPLACE INTO routes VALUES (0, {port})")
    while not (target.exists() and target.read_text().startswith(f"{port}\n")):
        assert time.monotonic() - start < TIMEOUT_SECONDS, f"{target} was not updated"
        time.sleep(POLL_SECONDS)
    return (time.monotonic() - start) * 1000


def main(*launchers: str) -> None:
    with workspace("templates") as directory, ExitStack() as stack:
        nodes = []
        for number, launcher in enumerate(launchers):
            node = stack.enter_context(PlainNode(directory / f"node{number}", SCHEMA))
            node.launcher = Path(launcher)
            (node.directory / "routes.rhai").write_text(SOURCE)
            node.configure(CONFIG.format(node.directory))
            node.start()
            node.execute(*(f"INSERT INTO routes VALUES ({row}, 80)" for row in range(100)))
            nodes.append(node)
        times: dict[PlainNode, list[float]] = {node: [] for node in nodes}
        for port in range(1000, 1000 + WARM_UP_CHANGES + CHANGES):
            for node in random.sample(nodes, len(nodes)):
                times[node].append(change_millis(node, port))
    series = [times[node][WARM_UP_CHANGES:] for node in nodes]
    for launcher, millis in zip(launchers, series, strict=True):
        median = statistics.median(millis)
        p90 = statistics.quantiles(millis, n=10)[-1]
        ratio = median / statistics.median(series[0])
        print(f"median {median:.1f} ms  p90 {p90:.1f} ms  ratio {ratio:.3f}  {launcher}")


main(*sys.argv[1:])

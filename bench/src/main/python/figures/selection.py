"""Selects the published figures from the raw results, and gives them their titles."""

from collections import defaultdict

from figures.runs import Report
from figures.tables import Comparison, number, summary, table

# The titles of the figures by their names in the raw results.
DISCOVERY = {
    "DNS queries, per s": "DNS queries per second",
    "HTTP lookups of 3 instances, per s": "Health lookups per second over HTTP",
    "Cold status change to watcher, p50, ms": "Status change to a watcher, first minute, ms",
    "the first, ms": "The first status change after the start, ms",
    "First DNS query, ms": "The first DNS query, 20 s after the start, ms",
    "% of a core": "CPU of an idle agent, % of a core",
    "Idle agent, resident MiB": "Memory of an idle agent, MiB",
}
DATABASE = {
    "single-row writes, 1 client": "Writes per second, 1 client",
    "single-row writes, 16 clients": "Writes per second, 16 clients",
    "single-row writes, 16 clients, nodes just started": "Writes per second, just after the start",
    "transactions of 100 rows, 4 clients": "100-row transactions per second",
    "rows read by key, 16 clients": "Point reads per second, 16 clients",
    "write to event at another node, p50, 50 writes/s": "Write to event at 50 writes/s, p50, ms",
    "write to event at another node, p99, 50 writes/s": "Write to event at 50 writes/s, p99, ms",
    "CPU time of all nodes per write, 50 writes/s": "CPU time of all nodes per such write, µs",
    "process start to first response": "Restart to the first response, s",
    "resident memory of a node, under load": "Memory per node under load, MiB",
}
# The README's rows: against each product, some that Verdigris wins and some that it loses.
HEADLINE = [
    DISCOVERY["DNS queries, per s"],
    DISCOVERY["Cold status change to watcher, p50, ms"],
    DISCOVERY["% of a core"],
    DISCOVERY["Idle agent, resident MiB"],
    DATABASE["single-row writes, 16 clients"],
    DATABASE["write to event at another node, p50, 50 writes/s"],
    DATABASE["CPU time of all nodes per write, 50 writes/s"],
    DATABASE["resident memory of a node, under load"],
]
ROUTING = {
    "first rows, s": "First rows of the routing table, s",
    "a third of the hosts fail, s": "A third of the hosts fail, until the last event, s",
    "opening 500 live queries, s": "Opening 500 live queries, s",
    "one machine changes, ms": "One machine changes, ms",
    "resident memory, all queries open, MiB": "Memory with all queries open, MiB",
}
HOSTS_VIEW = "verdigris_hosts"
LOADS = {
    "idle": "no changes",
    "rows=20": "20 updates/s",
    "rows=200": "200 updates/s",
    "rows=200+status=20": "200 inserts/s and 20 status changes/s",
}

# A column's title, and its factor from the unit of the raw result.
COSTS = {
    "cpu_percent": ("CPU, % of a core", 1.0),
    "resident_mib": ("Memory, MiB", 1.0),
    "disk_kb_per_second": ("Disk writes, GB per day", 86_400 / 1e6),
    "traffic_kb_per_second": ("Traffic, kB/s", 1.0),
}


def accuracy(reports: list[Report]) -> dict[str, Comparison]:
    """Returns the groups of faults and the total by name. Each report is one round."""
    groups: dict[str, Comparison] = {}
    for report in reports:
        for total in report["totals"]:
            name = total["name"]
            group = groups.setdefault(name, Comparison(name[0].upper() + name[1:], {}))
            for product in "Verdigris", "Consul":
                score = total[product]
                group.rounds.setdefault(product, []).append(score["missing"] + score["dead"])
    return groups


def discovery(report: Report) -> list[Comparison]:
    rounds = {
        figure["name"]: {"Verdigris": figure["rounds"], "Consul": figure["baseline_rounds"]}
        for workload in report["results"]
        for figure in workload["figures"]
    }
    return [
        Comparison(title, rounds[name], name.endswith("per s")) for name, title in DISCOVERY.items()
    ]


def database(report: Report) -> list[Comparison]:
    labels = {product["name"]: label(product) for product in report["products"]}
    return [
        Comparison(
            title,
            {
                labels[product]: values
                for product, values in result["rounds"].items()
                if values and None not in values  # A product may not support the workload.
            },
            result["unit"] == "/s",
        )
        for name, title in DATABASE.items()
        for result in report["results"]
        if result["name"] == name
    ]


def headline(rows: list[Comparison]) -> list[Comparison]:
    by_title = {row.title: row for row in rows}
    return [by_title[title] for title in HEADLINE]


def label(product: dict[str, str]) -> str:
    name = product["name"].replace("corrosion", "Corrosion")
    return name if name == "Verdigris" else f"{name} {product['version']}"


def routing(report: Report) -> list[Comparison]:
    """Leaves out the round with the view, whose times include failure detection."""
    rows = {name: Comparison(title, {}) for name, title in ROUTING.items()}
    for sample in report["results"]:
        if sample["product"] != HOSTS_VIEW:
            for name, row in rows.items():
                row.rounds.setdefault(sample["product"], []).append(sample["figures"][name])
    return list(rows.values())


def routing_by_view(report: Report) -> str:
    figures = next(each["figures"] for each in report["results"] if each["product"] == HOSTS_VIEW)
    total = number(figures["a third of the hosts fail, s"])
    lookup = number(figures["slowest lookup, ms"])
    return (
        f" With `{HOSTS_VIEW}` and hosts that really failed, the last route left after {total} s,"
        f" most of which is failure detection. The slowest lookup in that round took {lookup} ms."
    )


def sizing_table(reports: list[Report]) -> str:
    settings = defaultdict(list)
    for report in reports:
        for sample in report["results"]:
            if sample["product"] == "Verdigris":
                settings[f"{sample['members']} members, {LOADS[sample['load']]}"].append(sample)
    rows = []
    for setting, samples in settings.items():
        costs = ([each[key] * factor for each in samples] for key, (_, factor) in COSTS.items())
        rows.append([setting, *map(summary, costs)])
    return table(["Cluster", *(title for title, _ in COSTS.values())], rows)

"""Selects the published figures from the raw results, and gives them their titles."""

from collections import defaultdict
from dataclasses import replace

from figures.runs import Report
from figures.tables import Comparison, number, summary, table

# The titles of the figures by their names in the raw results.
DISCOVERY = {
    "DNS queries, per s": "DNS queries per second",
    "HTTP lookups of 3 instances, per s": "Health lookups per second over HTTP",
    "Cold status change to watcher, p50, ms": "Status change to a watcher, first minute, ms",
    "the first, ms": "The first status change after the start, ms",
    "First DNS query, ms": "The first DNS query, 20 s after the start, ms",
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
ROUTING = {
    "first rows, s": "First rows of the routing table, s",
    "a third of the hosts fail, s": "A third of the hosts fail, until the last event, s",
    "opening 500 live queries, s": "Opening 500 live queries, s",
    "one machine changes, ms": "One machine changes, ms",
    "resident memory, all queries open, MiB": "Memory with all queries open, MiB",
}
HOSTS_VIEW = "verdigris_hosts"
LOADS = {
    "idle": "No changes",
    "rows=20": "20 updates/s",
    "rows=200": "200 updates/s",
    "rows=200+status=20": "200 inserts/s and 20 status changes/s",
}
# A settled node's costs: the title, and the factor from the unit of the raw result.
COSTS = {
    "cpu_percent": ("CPU, % of a core", 1.0),
    "resident_mib": ("memory, MiB", 1.0),
    "disk_kb_per_second": ("disk writes, GB per day", 86_400 / 1e6),
}
FIRST_MINUTE = "Its first minute"
SQLITE = "plain SQLite"
SMALL_CLUSTER = 5

# The README's rows: against each product, some that Verdigris wins and some that it loses.
HEADLINE = [
    DISCOVERY["DNS queries, per s"],
    DISCOVERY["Cold status change to watcher, p50, ms"],
    "Idle: CPU, % of a core",
    "Idle: memory, MiB",
    "200 updates/s: CPU, % of a core",
    "200 updates/s: memory, MiB",
    DATABASE["single-row writes, 16 clients"],
    DATABASE["write to event at another node, p50, 50 writes/s"],
    ROUTING["first rows, s"],
    ROUTING["a third of the hosts fail, s"],
]
HEADLINE_PRODUCTS = ["Verdigris", "Consul", "Corrosion"]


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
    def narrowed(row: Comparison) -> Comparison:
        rounds = {name: row.rounds[name] for name in HEADLINE_PRODUCTS if name in row.rounds}
        return replace(row, rounds=rounds)

    by_title = {row.title: row for row in rows}
    return [narrowed(by_title[title]) for title in HEADLINE]


def label(product: dict[str, str]) -> str:
    """Corrosion's version does not identify a build, so the method names its commit."""
    name = product["name"].replace("corrosion", "Corrosion")
    return name if name in ("Verdigris", "Corrosion") else f"{name} {product['version']}"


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


def settled(report: Report) -> list[Comparison]:
    """Returns each cost under each load: when settled, and in Verdigris's first window."""
    rows = []
    for load in LOADS:
        results = [each for each in report["results"] if each["load"] == load]
        for key, (title, factor) in COSTS.items() if results else ():
            if load == "idle" and key == "disk_kb_per_second":
                continue
            rounds = {}
            for result in results:
                values = [window[key] * factor for window in result["windows"]]
                if any(values):  # Plain SQLite has no process of its own, and thus no memory.
                    last = values[-report["settled_windows"] :]
                    # The kernel evicts unused pages at any time, so a late sample can be too low.
                    rounds[result["product"]] = [max(values)] if key == "resident_mib" else last
                if result["product"] == "Verdigris":
                    rounds[FIRST_MINUTE] = values[:1]
            references = frozenset([FIRST_MINUTE, SQLITE])
            row_title = f"{setting(results[0])}: {title}"
            rows.append(Comparison(row_title, rounds, references=references))
    return rows


def setting(result: Report) -> str:
    """The page states the size of the small clusters, and the load of the large one."""
    if result["members"] > SMALL_CLUSTER:
        return f"{result['members']} members"
    return "Idle" if result["load"] == "idle" else LOADS[result["load"]]


def traffic_table(reports: list[Report]) -> str:
    settings = defaultdict(list)
    for report in reports:
        for sample in report["results"]:
            if sample["product"] == "Verdigris":
                key = LOADS[sample["load"]], str(sample["members"])
                settings[key].append(sample["traffic_kb_per_second"])
    rows = ([*key, summary(values)] for key, values in settings.items())
    return table(["Load", "Members", "Traffic of a node, kB/s"], rows)

"""Selects the published figures from the raw results, and gives them their titles."""

from collections import defaultdict
from dataclasses import replace

from figures.runs import Report
from figures.tables import Comparison, summary, table

# The titles of the figures by their names in the raw results.
LINKS = {
    "quiet_p50_seconds": "Across continents, quiet: write to event, p50, s",
    "quiet_p99_seconds": "Across continents, quiet: write to event, p99, s",
    "import_p50_seconds": "During an import of 60 MB: write to event, p50, s",
    "import_p99_seconds": "During an import of 60 MB: write to event, p99, s",
    "import_suspicions": "Suspicions during the import",
    "import_bytes_per_byte": "Bytes that a host receives, per byte of the import",
    "import_seconds": "Until all hosts have the import, s",
    "snapshot_seconds": "A new host downloads 100 MB at 1 % loss, s",
}
DISCOVERY = {
    "DNS queries, per s": "DNS queries per second",
    "HTTP lookups of 3 instances, per s": "Health lookups per second over HTTP",
    "Cold status change to watcher, p50, ms": "Status change to a watcher, first minute, ms",
    "the first, ms": "The first status change after the start, ms",
    "First DNS query, ms": "The first DNS query, 20 s after the start, ms",
}
EVENT_RATES = [20, 50, 200, 500]
EVENTS = {
    "write to event at another node, p50, {} writes/s": "{} writes/s: write to event, p50, ms",
    "write to event at another node, p99, {} writes/s": "{} writes/s: write to event, p99, ms",
    "CPU time of all nodes per write, {} writes/s": "{} writes/s: CPU of all nodes per write, µs",
}
DATABASE = {
    "single-row writes, 1 client": "Writes per second, 1 client",
    "single-row writes, 16 clients": "Writes per second, 16 clients",
    "single-row writes, 16 clients, nodes just started": "Writes per second, just after the start",
    "transactions of 100 rows, 4 clients": "100-row transactions per second",
    "rows read by key, 16 clients": "Point reads per second, 16 clients",
    **{
        name.format(rate): title.format(rate)
        for rate in EVENT_RATES
        for name, title in EVENTS.items()
    },
    "process start to first response": "Restart to the first response, s",
    "resident memory of a node, under load": "Memory per node after 6 s of writes, MiB",
}
HOSTS_FAIL = "a third of the hosts fail, s"
ROUTING = {
    "first rows, s": "First rows of the routing table, s",
    HOSTS_FAIL: "One UPDATE removes a third of the routes, s",
    "opening 500 live queries, s": "Opening 500 live queries, s",
    "one machine changes, ms": "One machine changes, ms",
    "resident memory, all queries open, MiB": "Memory with all queries open, MiB",
}
HOSTS_VIEW = "verdigris_hosts"
WITH_VIEW = "With `verdigris_hosts`"
HOST_FAILURE = "A third of 800 simulated hosts die, until their last route has left, s"
LOADS = {
    "idle": "No changes",
    "rows=20": "20 writes/s",
    "rows=200": "200 writes/s",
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
WRONG_ANSWERS = {
    "total": "Wrong DNS answers under faults, instance-seconds",
    "starts": "Of those, in restarts of all agents or of a throttled one",
}

# The README's rows: against each product, some that Verdigris wins and some that it loses.
HEADLINE = [
    LINKS["quiet_p99_seconds"],
    LINKS["import_p99_seconds"],
    LINKS["import_seconds"],
    HOST_FAILURE,
    ROUTING["first rows, s"],
    WRONG_ANSWERS["total"],
    WRONG_ANSWERS["starts"],
    DISCOVERY["DNS queries, per s"],
    DISCOVERY["Cold status change to watcher, p50, ms"],
    "Idle: CPU, % of a core",
    "Idle: memory, MiB",
    "20 writes/s: write to event, p99, ms",
    "20 writes/s: CPU of all nodes per write, µs",
    "200 writes/s: write to event, p99, ms",
    "200 writes/s: CPU of all nodes per write, µs",
    "500 writes/s: write to event, p99, ms",
    "500 writes/s: CPU of all nodes per write, µs",
    DATABASE["resident memory of a node, under load"],
    DATABASE["single-row writes, 16 clients"],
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


def links(report: Report) -> list[Comparison]:
    """Leaves out a product that lacks a figure."""
    return [
        Comparison(
            title,
            {
                product: [each[name] for each in rounds]
                for product, rounds in report["rounds"].items()
                if name in rounds[0]
            },
        )
        for name, title in LINKS.items()
    ]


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


def headline(runs: list[tuple[Report, list[Comparison]]], release: str) -> list[Comparison]:
    """Selects the README's rows from those of the runs. A row of another release names it."""

    def narrowed(row: Comparison, measured: str) -> Comparison:
        rounds = {name: row.rounds[name] for name in HEADLINE_PRODUCTS if name in row.rounds}
        title = row.title if measured == release else f"{row.title} ({measured})"
        return replace(row, title=title, rounds=rounds)

    by_title = {row.title: narrowed(row, run["release"]) for run, rows in runs for row in rows}
    return [by_title[title] for title in HEADLINE]


def label(product: dict[str, str]) -> str:
    """Corrosion's version does not identify a build, so the method names its commit."""
    name = product["name"].replace("corrosion", "Corrosion")
    return name if name in ("Verdigris", "Corrosion") else f"{name} {product['version']}"


def routing(report: Report) -> list[Comparison]:
    """The round with the view has no `UPDATE`. It cannot win, because it runs another query."""
    rows = {
        name: Comparison(title, {}, references=frozenset([WITH_VIEW]))
        for name, title in ROUTING.items()
    }
    for sample in report["results"]:
        product = WITH_VIEW if sample["product"] == HOSTS_VIEW else sample["product"]
        for name, row in rows.items():
            if (product, name) != (WITH_VIEW, HOSTS_FAIL):
                row.rounds.setdefault(product, []).append(sample["figures"][name])
    return list(rows.values())


def routing_by_view(report: Report, product: str) -> list[Comparison]:
    """Returns the figures of the round in which simulated hosts die."""
    rounds = [each["figures"] for each in report["results"] if each["product"] == HOSTS_VIEW]
    titles = {
        HOSTS_FAIL: HOST_FAILURE,
        "slowest lookup, ms": "The slowest health lookup in that round, ms",
    }
    return [
        Comparison(title, {product: [each[name] for each in rounds]})
        for name, title in titles.items()
    ]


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

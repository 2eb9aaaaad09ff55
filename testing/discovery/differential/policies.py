"""Generates ACL policies, and lists the requests whose outcome they decide."""

import json
from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from itertools import product
from random import Random
from typing import Any

LOCAL = {"w1": "web", "a1": "web-api", "d1": "db"}
"""The instances of the agent `first`, by ID. Each has the TTL check `service:ID`."""
EXTERNAL = {"printer": {"p1": "web", "p2": "ipp"}, "print-2": {"p3": "db"}}
"""The instances of the external nodes. Each has the check `check-ID`, and each node has `power`."""
SERVICES = ["web", "web-api", "db", "ipp", "webshop"]
NODES = ["first", "printer", "print-2", "router"]
KEYS = ["app/a", "app/b/c", "app/b/d", "apple", "db/password"]
FOLDERS = ["", "app", "app/", "app/b/", "db/", "none/"]


class Known(Enum):
    """The intended differences, by their titles in the manual."""

    CASE = "Case of names"
    REPLACED_CHECK = "Replacing an external check"
    AGENT_INSTANCE = "Removing an agent's instance"


@dataclass(frozen=True)
class Write:
    method: str
    path: str
    body: object = None
    stricter: Known | None = None
    """Why Verdigris may refuse it although Consul does not."""


def policy(random: Random) -> str:
    """Returns rules in HCL or in one of its two JSON forms. Some rules repeat a name."""
    names = {"service": SERVICES, "node": NODES, "agent": NODES[:2], "key": KEYS + FOLDERS[1:]}
    rules = [("session_prefix", "", "write")]
    for kind, candidates in names.items():
        levels = ["read", "write", "write", "deny"] + ["list"] * (kind == "key")
        if random.random() < 0.7:
            rules.append((f"{kind}_prefix", "", random.choice(levels)))
        for name in random.choices(candidates, k=random.randrange(5)):
            prefix = name[: random.randint(1, len(name))]
            keyword, name = random.choice([(kind, name), (f"{kind}_prefix", prefix)])
            rules.append((keyword, name, random.choice(levels)))
    random.shuffle(rules)
    syntax = random.choice(["hcl", "hcl", "objects", "lists"])
    if syntax == "hcl":
        return "".join(f'{k} "{name}" {{\n  policy = "{level}"\n}}\n' for k, name, level in rules)
    tree: dict[str, dict[str, Any]] = {}
    for keyword, name, level in rules:
        body = {"policy": level}
        tree.setdefault(keyword, {})[name] = body if syntax == "objects" else [body]
    return json.dumps(tree if syntax == "objects" else {k: [v] for k, v in tree.items()})


def reads() -> Iterator[str]:
    yield from ("agent/self", "agent/members", "agent/services", "agent/checks")
    yield from ("catalog/nodes", "catalog/services", "catalog/datacenters", "status/leader")
    yield from ("health/state/any", "health/state/passing")
    for name in SERVICES:
        yield from (f"catalog/service/{name}", f"health/checks/{name}", f"health/service/{name}")
        yield from (f"health/service/{name}?passing", f"agent/health/service/name/{name}")
        yield f"health/service/{name}?index=1&wait=1ms"
    for name in NODES:
        yield from (f"catalog/node/{name}", f"catalog/node-services/{name}", f"health/node/{name}")
    for each in LOCAL:
        yield from (f"agent/service/{each}", f"agent/health/service/id/{each}")
    for key in [*KEYS, "app/none"]:
        yield from (f"kv/{key}", f"kv/{key}?raw", f"kv/{key}?index=1&wait=1ms")
    for folder in FOLDERS:
        yield from (f"kv/{folder}?recurse", f"kv/{folder}?keys", f"kv/{folder}?keys&separator=/")


def external(node: str, **fields: object) -> dict[str, object]:
    return {"Node": node, "Address": "127.0.0.9", **fields}


def writes() -> Iterator[Write]:
    ttl = {"TTL": "1h", "Name": "check"}
    yield Write("PUT", "agent/maintenance?enable=false")
    yield Write("PUT", "agent/reload")
    for each, name in product([*LOCAL, "new"], SERVICES):
        yield Write("PUT", "agent/service/register", {"ID": each, "Name": name})
    for each in LOCAL:
        yield Write("PUT", f"agent/service/deregister/{each}")
        yield Write("PUT", f"agent/service/maintenance/{each}?enable=false")
        yield Write("PUT", "agent/check/register", {**ttl, "ID": "new", "ServiceID": each})
    for check in ["disk", *(f"service:{each}" for each in LOCAL)]:
        yield Write("PUT", f"agent/check/pass/{check}")
        yield Write("PUT", f"agent/check/update/{check}", {"Status": "passing"})
        yield Write("PUT", f"agent/check/deregister/{check}")
    yield Write("PUT", "agent/check/register", {**ttl, "ID": "new"})
    yield Write("PUT", "catalog/register", external("router", Service={"Service": "web"}))
    for node, instances in EXTERNAL.items():
        yield from _catalog_writes(node, list(instances))
    for key in KEYS:
        yield from (Write("PUT", f"kv/{key}", b"value"), Write("DELETE", f"kv/{key}"))
        yield Write("PUT", "txn", [_operation("set", KEYS[0]), _operation("delete", key)])
    for folder in FOLDERS:
        yield Write("DELETE", f"kv/{folder}?recurse")
        yield Write("PUT", "txn", [_operation("delete-tree", folder)])


def _catalog_writes(node: str, instances: list[str]) -> Iterator[Write]:
    def register(stricter: Known | None = None, **fields: object) -> Write:
        return Write("PUT", "catalog/register", external(node, **fields), stricter)

    yield register()
    yield register(Address="127.0.0.10")
    yield register(Address="127.0.0.10", SkipNodeUpdate=True, Service={"Service": "web"})
    yield register(Check={"CheckID": "new"})
    yield Write("PUT", "catalog/deregister", {"Node": node})
    yield Write("PUT", "catalog/deregister", {"Node": node, "CheckID": "power"})
    for each in instances:
        for name in ("web", "db"):
            yield register(Service={"ID": each, "Service": name})
        yield register(Check={"CheckID": "new", "ServiceID": each})
        yield register(Known.REPLACED_CHECK, Check={"CheckID": "power", "ServiceID": each})
        yield Write("PUT", "catalog/deregister", {"Node": node, "ServiceID": each})
        yield Write("PUT", "catalog/deregister", {"Node": node, "CheckID": f"check-{each}"})


def _operation(verb: str, key: str) -> dict[str, object]:
    return {"KV": {"Verb": verb, "Key": key}}

"""Sends the same generated ACL policies and requests to Verdigris and to Consul."""

import json
import os
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from random import Random

import pytest

from discovery.differential import policies
from discovery.differential.policies import EXTERNAL, KEYS, LOCAL, Known, Write
from discovery.support.cluster import Agent, Cluster, ConsulAgent
from harness.launchers import REPOSITORY
from harness.waiting import await_equal
from harness.web import Response, request
from harness.workspaces import workspace

SEED = int(os.environ.get("VERDIGRIS_DISCOVERY_SEED", "1"))
POLICIES = int(os.environ.get("VERDIGRIS_DISCOVERY_POLICIES", "12"))
NAMES = ("Node", "Name", "Service", "ServiceName", "ServiceID", "CheckID", "Key", "OpIndex")
REFUSED = (403, 409)

pytestmark = pytest.mark.verdigris_only


@pytest.fixture
def agents(own_cluster: Cluster) -> Iterator[tuple[Agent, Agent]]:
    """A Verdigris node and a Consul agent with ACLs, and with the same data."""
    with (
        workspace("consul") as directory,
        Cluster(ConsulAgent, directory) as consul,
    ):
        for cluster in (own_cluster, consul):
            cluster.start(("first",), requires_tokens=True)
            for part in ("agent", "catalog", "kv"):
                restore(cluster.first, part)
        await_equal(lambda: len(consul.first.get("health/node/first").json()), len(LOCAL) + 2)
        yield own_cluster.first, consul.first


def restore(agent: Agent, part: str) -> None:
    """Undoes any write below /v1/PART."""
    passing = {"TTL": "1h", "Status": "passing"}
    if part == "agent":
        agent.put("agent/service/deregister/new")
        agent.put("agent/check/deregister/new")
        agent.write("agent/check/register", {"ID": "disk", "Name": "disk", **passing})
        for each, name in LOCAL.items():
            agent.register(name, ID=each, Check=passing)
    elif part == "catalog":
        for node in ("router", *EXTERNAL):
            agent.write("catalog/deregister", {"Node": node})
        for node, instances in EXTERNAL.items():
            for each, name in instances.items():
                checks = [{"CheckID": "power"}, {"CheckID": f"check-{each}", "ServiceID": each}]
                service = {"ID": each, "Service": name}
                checks = [{**check, "Name": "check", "Status": "passing"} for check in checks]
                agent.write(
                    "catalog/register", policies.external(node, Service=service, Checks=checks)
                )
    else:
        agent.write("txn", [{"KV": {"Verb": "set", "Key": key, "Value": "eA=="}} for key in KEYS])


def send(agent: Agent, token: str, method: str, path: str, body: object = None) -> Response:
    return request(agent.http_port, method, f"/v1/{path}", body, {"X-Consul-Token": token})


def names(value: object) -> list[str]:
    """Returns what a JSON value reveals: the names of its nodes, services, checks and keys."""
    if isinstance(value, list):
        return [
            name for each in value for name in ([each] if isinstance(each, str) else names(each))
        ]
    if not isinstance(value, dict):
        return []
    found = [
        f"{k}={v}" for k, v in value.items() if k in NAMES and isinstance(v, str | int) and v != ""
    ]
    if any(each.endswith("=consul") for each in found):
        return []  # Consul's servers register themselves.
    return found + [name for each in value.values() for name in names(each)]


def read(agent: Agent, token: str, path: str) -> tuple[int, list[str]]:
    if isinstance(agent, ConsulAgent):  # See `test_listed_differences_occur`.
        path = path.replace("catalog/node/", "catalog/node-services/")
    response = send(agent, token, "GET", path)
    if response.status != 200 or path.endswith(("?raw", "agent/self")):
        return response.status, []
    value = response.json()
    listed = set(value) - {"consul"} if path == "catalog/services" else names(value)
    return response.status, sorted(listed)


def write(agent: Agent, token: str, case: Write) -> tuple[int, list[str]]:
    response = send(agent, token, case.method, case.path, case.body)
    if response.status not in REFUSED:
        restore(agent, case.path.split("/")[0])
    return response.status, names(json.loads(response.body)) if response.status == 409 else []


@pytest.mark.parametrize("count", [4, pytest.param(POLICIES, marks=pytest.mark.slow)])
def test_every_decision_equals_consuls_or_is_documented(
    agents: tuple[Agent, Agent], count: int
) -> None:
    random = Random(SEED)
    texts = [policies.policy(random) for _ in range(count)]
    reads, writes = list(policies.reads()), list(policies.writes())

    def outcomes(agent: Agent) -> list[tuple[int, list[str]]]:
        tokens = [agent.add_token(text) for text in texts]
        # Consul's catalog follows its agent with a delay, so the reads come before any change.
        results = [read(agent, token, path) for token in tokens for path in reads]
        return results + [write(agent, token, case) for token in tokens for case in writes]

    with ThreadPoolExecutor() as pool:
        ours, theirs = pool.map(outcomes, agents)
    cases: list[tuple[str, str | Write]] = [(text, path) for text in texts for path in reads]
    cases += [(text, case) for text in texts for case in writes]
    unknown: dict[str, str] = {}
    for (text, case), own, other in zip(cases, ours, theirs, strict=True):
        is_known = isinstance(case, Write) and case.stricter and (own[0], other[0]) == (403, 200)
        if own != other and not is_known:
            unknown.setdefault(
                str(case),
                f"Verdigris {own[0]} {set(own[1]) - set(other[1])}, "
                f"Consul {other[0]} {set(other[1]) - set(own[1])}\n    {' '.join(text.split())}",
            )

    assert not unknown, "\n".join(f"{case}: {text}" for case, text in unknown.items())
    statuses = Counter(status for status, _ in ours)
    print(f"{len(cases)} requests: {statuses}")
    assert min(statuses[200], statuses[403]) > len(cases) / 10, "the policies decide too little"


@pytest.mark.slow
def test_listed_differences_occur(agents: tuple[Agent, Agent]) -> None:
    rules = """
        service_prefix "" { policy = "write" }
        service "db" { policy = "deny" }
        node "first" { policy = "write" }
    """
    check = {"CheckID": "power", "ServiceID": "p1"}
    cases = {
        Known.CASE: ("agent/service/register", {"Name": "DB"}),
        Known.REPLACED_CHECK: ("catalog/register", policies.external("printer", Check=check)),
        Known.AGENT_INSTANCE: ("catalog/deregister", {"Node": "first", "ServiceID": "d1"}),
    }
    tokens = {agent: agent.add_token(rules) for agent in agents}
    manual = (REPOSITORY / "docs/reference/policies.md").read_text()
    # Consul 1.7.3 applies the rules to the instance's ID here.
    path = "catalog/node/first"
    listed = [send(agent, token, "GET", path).json()["Services"] for agent, token in tokens.items()]
    assert ["d1" in each for each in listed] == [False, True]
    assert "\n| `catalog/node` |" in manual

    for known in Known:
        statuses = [
            send(agent, token, "PUT", *cases[known]).status for agent, token in tokens.items()
        ]
        assert statuses == [403, 200], known
        assert f"\n| {known.value} |" in manual

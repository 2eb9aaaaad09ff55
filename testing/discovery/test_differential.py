"""Sends the same generated requests and definitions to Verdigris and to Consul."""

import os
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest

from discovery.differential.cases import RARE_CASES, Case, Generator
from discovery.differential.compare import compare
from discovery.differential.known import Known
from discovery.support.cluster import Agent, Cluster, ConsulAgent
from harness.launchers import REPOSITORY
from harness.waiting import await_equal, await_true
from harness.web import Backend, Response, request
from harness.workspaces import workspace

SEED = int(os.environ.get("VERDIGRIS_DISCOVERY_SEED", "1"))
READS = 4000
WRITES = 1000


def populate(agent: Agent) -> None:
    passing = {"TTL": "1h", "Status": "passing"}
    agent.register("web", ID="a", Port=81, Tags=["v1"], Meta={"v": "1"}, Check=passing)
    agent.register("web", ID="b", Port=82, Address="127.0.0.2", Check={"TTL": "1h"})
    printer = {"Node": "printer", "Address": "127.0.0.9", "NodeMeta": {"rack": "r1"}}
    check = {"CheckID": "paper", "ServiceID": "ipp", "Status": "warning"}
    agent.write("catalog/register", {**printer, "Service": {"Service": "ipp"}, "Check": check})
    for key in ("app/a", "app/b/c", "app/b/d"):
        agent.write(f"kv/{key}", b"value")
    await_equal(lambda: len(agent.get("health/checks/web").json()), 2)
    # Consul's leader registers a member without these. The agent adds them when it next syncs.
    await_true(
        "the node's tagged addresses",
        lambda: agent.get(f"catalog/node/{agent.name}").json()["Node"]["TaggedAddresses"],
    )


def send(agent: Agent, case: Case) -> list[Response]:
    """Returns the response, and then what the case reads back."""
    file = agent.services / (case.file_name or "none")
    if case.file_name:
        assert isinstance(case.body, bytes)
        file.write_bytes(case.body)
    body = None if case.file_name else case.body
    responses = [request(agent.http_port, case.method, f"/v1/{case.path}", body)]
    responses += map(agent.get, case.read_back)
    for method, path, content in case.undo:
        request(agent.http_port, method, f"/v1/{path}", content)
    if case.file_name:
        file.unlink()
        agent.write("agent/reload")
    return responses


def differences(case: Case, own: list[Response], other: list[Response]) -> Iterator[Known | str]:
    if case.file_name and own[0].status == 500:
        # A reload reports an invalid file with this status.
        own[0] = Response(400, own[0].headers, own[0].body)
    yield from compare(own[0], other[0], case.reasons)
    if own[0].status == other[0].status == 200:
        for pair in zip(own[1:], other[1:], strict=True):
            yield from compare(*pair, case.reasons & {Known.NUMBERING})


@pytest.mark.verdigris_only
def test_every_difference_from_consul_is_documented(own_cluster: Cluster) -> None:
    known: Counter[Known] = Counter()
    unknown: dict[str, str] = {}
    with (
        workspace("consul") as directory,
        Cluster(ConsulAgent, directory) as consul,
        Backend("target") as target,
    ):
        for cluster in (own_cluster, consul):
            cluster.start(("first",))
            populate(cluster.first)
        generator = Generator(SEED, target.port)
        # Consul's catalog follows its agent with a delay, so the reads come before any change.
        cases = [make() for make in [generator.read] * READS + [generator.write] * WRITES]
        cases += RARE_CASES
        with ThreadPoolExecutor() as pool:
            agents = (own_cluster.first, consul.first)
            ours, theirs = pool.map(lambda agent: [send(agent, each) for each in cases], agents)
        for case, own, other in zip(cases, ours, theirs, strict=True):
            for difference in differences(case, own, other):
                if isinstance(difference, Known):
                    known[difference] += 1
                else:
                    example = f"{case.method} {case.path} {str(case.body)[:400]}"
                    unknown.setdefault(
                        f"{'/'.join(case.path.split('?')[0].split('/')[:2])}: {difference}", example
                    )

    assert not unknown, "\n".join(f"{text}\n    {case}" for text, case in sorted(unknown.items()))
    assert known.keys() == set(Known), "a listed difference no longer occurs"
    manual = (REPOSITORY / "docs/reference/consul-api.md").read_text()
    assert [each for each in Known if f"\n| {each.value} |" not in manual] == []

"""Runs `cases.yaml` and the examples with the packages that `run` has built."""

import itertools
import json
import os
import re
import socket
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path
from string import Template
from typing import Any

import pytest
import yaml

from cluster import WAIT_SECONDS, Cluster
from driver import Driver, encode_statement
from harness.workspaces import workspace
from proxy import Proxy

SUITE = Path(__file__).parent
BUILD = Path(os.environ["CONFORMANCE_BUILD"])
JAVA = ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{BUILD}:{os.environ['JAVA_CLIENT_CLASSPATH']}"]
DRIVERS = {
    "typescript": ["node", f"{SUITE}/typescript/dist/driver.js"],
    "python": [sys.executable, f"{SUITE}/python/main.py", "sync"],
    "asyncio": [sys.executable, f"{SUITE}/python/main.py", "asyncio"],
    "go": [f"{BUILD}/driver"],
    "java": [*JAVA, "Driver"],
}
EXAMPLES = {
    "typescript": ["node", f"{SUITE}/typescript/dist/example.mjs"],
    "python": [sys.executable, f"{SUITE.parent}/python/example.py"],
    "go": [f"{BUILD}/example"],
    "java": [*JAVA, "Example"],
}
CASES = yaml.safe_load((SUITE / "cases.yaml").read_text(encoding="utf-8"))
ANY = "<any value>"
EVENTS_MAX = 50
COUNTER = itertools.count(1)


@pytest.fixture(scope="session")
def cluster() -> Iterator[Cluster]:
    with (
        workspace("conformance") as directory,
        closing(Cluster(directory, map(table, DRIVERS))) as nodes,
    ):
        nodes.start()
        yield nodes


@pytest.fixture(scope="session")
def drivers() -> Iterator[dict[str, Driver]]:
    with ExitStack() as stack:
        yield {name: stack.enter_context(closing(Driver(DRIVERS[name]))) for name in DRIVERS}


@pytest.fixture(scope="session")
def variables(cluster: Cluster) -> Iterator[dict[str, Any]]:
    origin, count = cluster.write(["INSERT INTO items_go (id) VALUES (1)"]).split(".")
    with_bom = cluster.directory / "ca-with-bom.pem"
    with_bom.write_text(cluster.ca_file.read_text(), encoding="utf-8-sig", newline="\r\n")
    with socket.socket() as not_listening:
        not_listening.bind(("127.0.0.1", 0))
        yield {
            **cluster.addresses,
            "any": ANY,
            "b_by_other_name": cluster.addresses["b"].replace("127.0.0.1", "localhost"),
            "ca": str(cluster.ca_file),
            "ca_with_bom": str(with_bom),
            "down": f"http://127.0.0.1:{not_listening.getsockname()[1]}",
            "future_position": f"{origin}.{int(count) + 1_000_000}",
            "not_a_ca": __file__,
            "positions_of_63_origins": ",".join(f"origin{i}.1" for i in range(63)),
        }


@pytest.mark.parametrize("language", EXAMPLES)
def test_example(cluster: Cluster, language: str) -> None:
    output = subprocess.check_output(
        [*EXAMPLES[language], cluster.addresses["a"]],
        env=os.environ | {"VERDIGRIS_API_TOKEN": cluster.token},
        text=True,
        timeout=WAIT_SECONDS,
    )
    assert output == "web runs on host-1:80\nweb moved to port 8000\n"


def test_python_client_reaches_loopback_without_the_proxy(cluster: Cluster) -> None:
    with socket.socket() as unreachable:
        unreachable.bind(("127.0.0.1", 0))
        proxy = f"http://127.0.0.1:{unreachable.getsockname()[1]}"
        environment = {k: v for k, v in os.environ.items() if not k.lower().endswith("_proxy")}
        environment |= {"ALL_PROXY": proxy, "VERDIGRIS_API_TOKEN": cluster.token}
        command = [*EXAMPLES["python"], cluster.addresses["a"]]
        subprocess.run(command, env=environment, check=True, timeout=WAIT_SECONDS)


def test_blocking_python_client_works_after_fork(cluster: Cluster) -> None:
    program = """if True:
        import os, sys, verdigris
        client = verdigris.Client(sys.argv[1], token=sys.argv[2])
        client.query("SELECT 1")
        if child := os.fork():
            os.waitpid(child, 0)
        print(client.query("SELECT ? AS is_parent", [child > 0]))
    """
    command = [sys.executable, "-c", program, cluster.addresses["a"], cluster.token]
    output = subprocess.check_output(command, text=True, timeout=WAIT_SECONDS)
    assert output == "[{'is_parent': 0}]\n[{'is_parent': 1}]\n"


@pytest.mark.parametrize("case", CASES, ids=[case["name"] for case in CASES])
def test_case(
    cluster: Cluster, drivers: dict[str, Driver], variables: dict[str, Any], case: dict[str, Any]
) -> None:
    """All clients take each step together, so that they share waits and the killing of a node."""
    cluster.write_everywhere([f"DELETE FROM {table(name)}" for name in drivers])
    with ExitStack() as stack, ThreadPoolExecutor(len(drivers)) as threads:
        stack.callback(cluster.thaw)
        runs = [
            stack.enter_context(closing(Run(name, driver, cluster, variables)))
            for name, driver in drivers.items()
            if name not in case.get("except", [])
        ]
        for step in [{"connect": case.get("connect", {"nodes": ["$a"]})}, *case["steps"]]:
            if "kill" in step:
                cluster.kill(step["kill"])
            elif "freeze" in step:
                cluster.freeze(step["freeze"])
            elif "write" in step:
                cluster.write([run.substitute(step["write"]) for run in runs])
            else:
                pending = {run.name: threads.submit(run.check, step) for run in runs}
                failures = [
                    f"{name}: {done.exception()!r}"
                    for name, done in pending.items()
                    if done.exception()
                ]
                if failures:
                    pytest.fail("\n".join([f"step {step}", *failures]), pytrace=False)


def table(driver: str) -> str:
    return f"items_{driver}"


class Run:
    """One client's pass through a case."""

    def __init__(
        self, name: str, driver: Driver, cluster: Cluster, variables: dict[str, Any]
    ) -> None:
        self.name = name
        self._driver = driver
        self._defaults = {"token": cluster.token, "timeout": WAIT_SECONDS // 2, "heartbeat": 20}
        self._proxy = Proxy(int(cluster.addresses["a"].rsplit(":", 1)[1]))
        self._variables = variables | {
            "table": table(name),
            "proxy": self._proxy.address,
            "unique": next(COUNTER),
        }

    def close(self) -> None:
        self._proxy.close()

    def substitute(self, value: Any) -> Any:
        match value:
            case list():
                return [self.substitute(each) for each in value]
            case dict():
                return {self._key(name): self.substitute(each) for name, each in value.items()}
            case str() if value.startswith("$") and value[1:] in self._variables:
                return self._variables[value[1:]]
            case str():
                return Template(value).substitute(self._variables)
        return value

    def _key(self, name: str) -> Any:
        return self.substitute(name) if name.startswith("$") else name

    def check(self, template: dict[str, Any]) -> None:
        step = self.substitute(template)
        self._proxy.requests.clear()
        start = time.monotonic()
        reply = self._perform(step)
        if (seconds := time.monotonic() - start) > step.get("within", WAIT_SECONDS):
            raise AssertionError(f"the step took {seconds:.0f} s")
        expected = {"error": None, **step.get("expect", {})}
        if self.name in ("go", "java"):
            expected.pop("class", None)
        for field, value in expected.items():
            actual = reply.get(field)
            if not (actual if value == ANY else _is_same(actual, value)):
                raise AssertionError(f"expected {field} {value!r} in {reply!r:.2000}")
        if not set(step.get("includes", [])) <= set(reply.get("events", [])):
            raise AssertionError(f"events are missing in {reply!r}")
        if set(step.get("excludes", [])) & set(reply.get("events", [])):
            raise AssertionError(f"unexpected events in {reply!r}")
        awaited = re.findall(
            r"(?i)(?:verdigris-after: |[?&]after=)([\w.,-]+)",
            self._proxy.requests.decode("latin-1"),
        )
        if "sent" in step and awaited != [step["sent"]]:
            raise AssertionError(f"{step['sent']} is missing in {self._proxy.requests!r}")
        for variable, path in step.get("save", {}).items():
            value: Any = reply
            for part in path.split("."):
                value = value[int(part) if part.isdigit() else part]
            assert value, f"{path} is empty in {reply!r}"
            self._variables[variable] = value

    def _perform(self, step: dict[str, Any]) -> dict[str, Any]:
        options = {name: step[name] for name in step.keys() & {"key", "limit", "node", "replicas"}}
        match step:
            case {"connect": settings}:
                return self._driver.call("connect", self._defaults | settings)
            case {"transact": statements}:
                options["statements"] = [encode_statement(each) for each in statements]
                return self._driver.call("transact", options)
            case {"burst": statement, "count": count}:
                options |= {"statements": [encode_statement(statement)], "count": count}
                return {"outcomes": Counter(self._driver.call("burst", options)["outcomes"])}
            case {"next": True}:
                return self._driver.call("next", {})
            case {"query": statement}:
                return self._driver.call("query", encode_statement(statement) | options)
            case {"positions": arguments}:
                return self._driver.call("positions", arguments)
            case {"live": statement}:
                reply = self._driver.call("live", encode_statement(statement))
                return reply if "error" in reply else self._driver.call("next", {})
            case {"interrupt": True}:
                return self._driver.call("interrupt", {})
            case {"await": rows}:
                return self._await(rows)
            case {"proxy": faults}:
                for fault, argument in faults.items():
                    getattr(self._proxy, fault)(argument)
                return {}
        raise ValueError(f"unknown step {step}")

    def _await(self, rows: list[dict[str, Any]]) -> dict[str, Any]:
        events: list[str] = []
        while len(events) < EVENTS_MAX:
            reply = self._driver.call("next", {})
            events += reply.get("events", [])
            if "error" in reply or sorted(map(_canonical, reply["rows"])) == sorted(
                map(_canonical, rows)
            ):
                return reply | {"events": events}
        raise AssertionError(f"the rows are still {reply['rows']!r} after {events}")


def _is_same(actual: object, expected: object) -> bool:
    """Unlike `==`, this distinguishes 1 from 1.0."""
    return _canonical(actual) == _canonical(expected)


def _canonical(value: object) -> str:
    return json.dumps(value, sort_keys=True, default=lambda blob: {"blob": blob.hex()})

"""Prometheus, with consul_sd and http_sd."""

import json
from pathlib import Path
from typing import Any

import pytest

from discovery.support import tools
from discovery.support.cluster import Cluster
from harness.addresses import reserve_port
from harness.processes import Process
from harness.waiting import await_equal, await_true
from harness.web import Backend, request


class Prometheus(Process):
    def __init__(self, directory: Path, jobs: dict[str, dict[str, Any]]) -> None:
        self.port = reserve_port()
        config = directory / "prometheus.yml"
        scrapes = [{"job_name": name, **job} for name, job in jobs.items()]
        config.write_text(json.dumps({"scrape_configs": scrapes}))
        options = [f"--config.file={config}", f"--web.listen-address=127.0.0.1:{self.port}"]
        super().__init__([tools.conda("prometheus"), *options], directory / "client.log")

    def targets(self, job: str) -> list[dict[str, str]]:
        """Returns the discovered labels of the targets of a job."""
        response = request(self.port, "GET", "/api/v1/targets")
        targets = response.json()["data"]["activeTargets"] if response.status == 200 else []
        return [each["discoveredLabels"] for each in targets if each["scrapePool"] == job]


def consul_sd(cluster: Cluster) -> dict[str, Any]:
    config = {"server": cluster.second.address, "tags": ["metrics"], "refresh_interval": "1s"}
    return {"consul_sd_configs": [config]}


def test_consul_sd_follows_the_catalog(cluster: Cluster, tmp_path: Path) -> None:
    with Backend("web") as backend, Prometheus(tmp_path, {"job": consul_sd(cluster)}) as prometheus:
        cluster.first.register("untagged", Port=backend.port)
        cluster.first.register(
            "web", Port=backend.port, Tags=["metrics"], Meta={"team": "a"}, Check=backend.check()
        )

        def summary() -> list[list[str]]:
            names = ("service", "node", "dc", "tags", "service_metadata_team", "health")
            return [
                [labels["__address__"], *(labels[f"__meta_consul_{name}"] for name in names)]
                for labels in prometheus.targets("job")
            ]

        target = [f"127.0.0.1:{backend.port}", "web", "first", "dc1", ",metrics,", "a"]
        await_equal(summary, [[*target, "passing"]])
        backend.health = 500
        await_equal(summary, [[*target, "critical"]])


@pytest.mark.verdigris_only
def test_http_sd_has_the_labels_of_consul_sd(cluster: Cluster, tmp_path: Path) -> None:
    url = f"http://{cluster.second.address}/v1/prometheus/targets?tag=metrics"
    jobs = {"consul": consul_sd(cluster), "http": {"http_sd_configs": [{"url": url}]}}
    with Backend("web") as backend:
        cluster.first.register("untagged", Port=backend.port)
        cluster.first.register(
            "web", Port=backend.port, Tags=["metrics", "v1"], Meta={"team-name": "a"}
        )
        await_equal(lambda: cluster.second.instances("web"), ["web"])
        with Prometheus(tmp_path, jobs) as prometheus:
            [expected] = await_true("consul_sd", lambda: prometheus.targets("consul"))
            [actual] = await_true("http_sd", lambda: prometheus.targets("http"))
    assert actual == {**expected, "job": "http", "__meta_url": url}

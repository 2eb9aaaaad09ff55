"""docs/operations/history.md, and "Collect a bug report" of troubleshooting.md."""

import json
import re
from pathlib import Path
from zipfile import ZipFile

import pytest

from harness.cluster import Cluster
from harness.host import Host
from harness.waiting import await_equal, await_true

SECRET = "hunter2"


def history(host: Host) -> str:
    page = json.loads(host.api("POST", "/v1/discovery/history?service=job", {}).ok())
    return "\n".join(f"{each['change']} {each['reason']}" for each in reversed(page["entries"]))


def register(host: Host) -> None:
    check = {"TTL": "1h", "Status": "passing", "Notes": SECRET}
    host.consul("PUT", "/v1/agent/service/register", {"Name": "job", "Check": check}).ok()


def report(host: Host, status: str, output: str = "") -> None:
    body = {"Status": status, "Output": output}
    host.consul("PUT", "/v1/agent/check/update/service:job", body).ok()


def bundle(host: Host, file: Path) -> dict[str, str]:
    host.run("doctor", "--bundle", file)
    with ZipFile(file) as archive:
        return {name: archive.read(name).decode() for name in archive.namelist()}


@pytest.mark.slow
def test_history_shows_incidents_and_its_own_gaps(cluster: Cluster) -> None:
    a, b, _ = cluster.create("a", "b", "c")
    register(b)
    await_equal(lambda: a.lookup("job"), [b.ip])
    report(b, "critical", "queue is stuck")
    await_true("the entry", lambda: "left check service:job is critical" in history(a))

    a.set_disk_full(True)
    report(b, "passing")
    await_equal(lambda: a.lookup("job"), [b.ip])
    assert "gap this node could not write" in history(a)
    a.set_disk_full(False)

    assert re.search(r"\bb\W+\d+\.\d+\.\d+\S* ", a.run("cluster", "members", "--table"))
    b.kill()
    await_true("the entry", lambda: "left its agent is down" in history(a))
    await_true("the log line", lambda: "member down name=b " in a.log.read_text())
    a.kill()
    a.start()

    expected = "queue is stuck.*could not write.*job on b: its agent is down.*was killed"
    assert re.search(expected, a.run("service", "history", "job"), re.DOTALL)


def test_bundle_contains_no_secret(cluster: Cluster) -> None:
    host = cluster.new_host("a")
    host.set_up("init")
    url = f"http://{host.ip}:1/{SECRET}?a={SECRET}"
    with host.config.open("a") as file:
        file.write(f"""
            [[discovery.services]]
            name = "db"
            meta = ["password={SECRET}"]
            check = {{ http = "{url}", interval = "1s" }}
        """)
    host.variables["AWS_SECRET_ACCESS_KEY"] = SECRET
    host.settings["discovery.consul_api_default_token"] = SECRET * 5
    host.start()
    host.run("kv", "put", "password", SECRET)
    host.execute(f"INSERT INTO items VALUES (1, '{SECRET}')")
    register(host)
    report(host, "critical", SECRET)
    await_true("the log line", lambda: f"output={SECRET}" in host.log.read_text())

    running = bundle(host, cluster.directory / "running.zip")
    host.stop()
    stopped = bundle(host, cluster.directory / "stopped.zip")

    assert "check=service:job status=critical" in running["log.txt"]
    assert '"discovery-health"' in running["threads.txt"]
    assert "verdigris_discovery_ready" in running["metrics.txt"]
    assert host.address in running["config.toml"]
    assert host.address in stopped["config-file.toml"]
    assert re.search("status.json +missing", stopped["contents.txt"])
    for name, content in [*running.items(), *stopped.items()]:
        for secret in (SECRET, host.admin_token, "PRIVATE KEY"):
            assert secret not in content, name

"""What the commands print for a person, and what they keep printing into a pipe."""

import json
import re
from pathlib import Path

from harness.cluster import Cluster, join_token
from harness.node import ON_TERMINAL
from harness.processes import Process
from harness.waiting import await_true

JSON_OR_PREFIX = re.compile(r'^\s*([{[]|"\w+":|null$)|INFO verdigris', re.MULTILINE)


def findings(output: str) -> list[str]:
    """Splits the output of `doctor`."""
    return re.split(r"^(?=fault:|notice:)", output, flags=re.MULTILINE)


def test_terminal_gets_text_and_a_pipe_gets_json_and_prefixes(cluster: Cluster) -> None:
    (host,) = cluster.create("web-1")
    actor = json.loads(host.run("status"))["actor_id"]
    values = {
        "status": r"^Node +web-1\nHealth +healthy\n",
        "health": r"^Health +healthy\n",
        "ca status": r"signers:\n  - name: web-1\n",
        "cluster stats": r"membership:\n  alive: 0\n",
        "db digest": r"row_count: \d+",
        "db schema": r"tables: .*items",
        "sync generate": f"actor_id: {actor}",
        "sync check-bookie-consistency": "ok: yes",
        "actor version web-1 999": "^missing$",
    }
    for command, expected in values.items():
        text = host.on_terminal(*command.split())
        assert re.search(expected, text), text
        assert not JSON_OR_PREFIX.search(text), text
        json.loads(host.run(*command.split()))
    assert json.loads(host.on_terminal("status", "--json"))["name"] == "web-1"

    messages: list[list[str | Path]] = [
        ["reload"],
        ["log", "reset"],
        ["db", "vacuum"],
        ["exec", "DELETE FROM items"],
        ["exec", "--format", "json", "DELETE FROM items"],
        ["template", "--once", "items.rhai:once.txt"],
    ]
    for arguments in messages:
        text = host.on_terminal(*arguments)
        assert text.strip()
        assert "INFO" not in text
        piped = host.try_run(*arguments)
        assert " INFO verdigris" in piped.stdout + piped.stderr
    assert host.on_terminal("backup", "copy.db") == "backed up database to copy.db\n"
    assert host.on_terminal("--corrosion-compat", "log", "reset").startswith(" INFO corrosion::")

    assert "Memory in MiB" not in host.on_terminal("doctor")
    assert "Memory in MiB" in host.on_terminal("doctor", "--memory")
    assert "Memory in MiB" in host.run("doctor")


def test_init_ends_with_the_join_command(cluster: Cluster) -> None:
    host = cluster.new_host("first")
    text = host.on_terminal("init", *host.setup_options())
    assert text.endswith(f"run this command on it:\nverdigris join {join_token(text)}\n")


def test_init_prints_the_join_command_after_its_node_has_started(cluster: Cluster) -> None:
    host = cluster.new_host("first")
    options = [each for each in host.setup_options() if each != "--no-start"]
    variables = {
        "VERDIGRIS__DISCOVERY__DNS_ADDR": f"{host.ip}:0",
        "VERDIGRIS__DISCOVERY__CONSUL_API_ADDR": f"{host.ip}:0",
    }
    with Process([*ON_TERMINAL, *host.command("init", *options)], host.log, variables) as init:
        init.await_output("verdigris join verdigris_join_")
        text = host.log.read_text()
        host.run("shutdown")
    assert "Agent: ready" in text.split("verdigris join verdigris_join_")[0]


def test_doctor_reports_each_dead_host_once(cluster: Cluster) -> None:
    survivor, second, third = cluster.create("survivor", "second", "third")

    def diagnosis(*texts: str) -> list[str]:
        output = survivor.try_run("doctor").stdout
        return findings(output) if all(text in output for text in texts) else []

    def is_down(count: int) -> bool:
        return bool(json.loads(survivor.run("status"))["members"]["down"] == count)

    third.kill()
    await_true("one dead host", lambda: is_down(1))
    found = await_true("its finding", lambda: diagnosis(f"{third.address} has been unreachable"))
    assert len([each for each in found if "third" in each or "is down" in each]) == 1, found
    assert "1 alive, 1 down; see `verdigris members`" in survivor.on_terminal("status")

    second.kill()
    await_true("the isolation", lambda: "isolated" in str(survivor.health()["problems"]))
    found = await_true("its finding", lambda: diagnosis(f"{second.address} has been unreachable"))
    (finding,) = [each for each in found if re.search("isolated|unreachable|down", each)]
    assert finding.startswith("fault: this node is isolated: 2 members are down\n")
    assert (finding.count("second at"), finding.count("third at")) == (1, 1)


def test_user_without_permission_is_told_to_use_sudo(cluster: Cluster) -> None:
    (host,) = cluster.create("web-1")
    socket = Path(re.findall(r"admin=(\S+)", host.log.read_text())[0])
    host.wrapper = ["unshare", "--user", "--map-user=65534"]  # without root's capabilities

    for denied in socket, host.pki / "admin-token":
        denied.chmod(0)
        error = host.run_rejected("members")
        assert str(denied) in error
        assert error.endswith("; run the command with sudo\n"), error
        _, finding = findings(host.run_rejected("doctor"))
        assert finding.endswith("fix: run the command with sudo\n")
    assert "sudo" not in host.run_rejected("agent")

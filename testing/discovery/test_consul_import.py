"""`verdigris consul import`, from a real Consul with ACLs."""

import base64
from pathlib import Path

import pytest

from discovery.support.moving import NODE_HTTP_PORT, Host, datacenter
from harness.waiting import await_equal
from harness.web import Response

pytestmark = pytest.mark.verdigris_only

WRITE_KEYS = 'key_prefix "" { policy = "write" }'
OPERATIONS_MAX = 64


def on_node(host: Host, path: str, method: str = "GET", **more: str) -> Response:
    body = b"from the node" if method == "PUT" else None
    return host.call(path, method, body, port=NODE_HTTP_PORT, **more)


def test_repeat_brings_changes_and_deletions_and_reports_conflicts(directory: Path) -> None:
    with datacenter(directory, "a") as [host]:
        for key in ("changed", "deleted", "both", "ours/ä b", "vault/secret"):
            host.write(f"kv/{key.replace('ä b', '%C3%A4%20b')}?flags=7", b"\x00\xff")
        query = host.write("query", {"Name": "q", "Service": {"Service": "db"}}, "POST")["ID"]
        check = {"CheckID": "up", "ServiceID": "db", "Status": "passing"}
        definition = {"TCP": "127.0.0.1:9", "Interval": "30s"}
        external = {"Node": "rds", "Address": "127.0.0.9", "Service": {"Service": "db"}}
        host.write("catalog/register", {**external, "Check": {**check, "Definition": definition}})
        writer = host.add_token(WRITE_KEYS)
        staging = host.add_token(WRITE_KEYS, ("staging",))["SecretID"]
        blind = host.add_token(
            'acl = "write" agent_prefix "" { policy = "read" } key "changed" { policy = "read" }'
        )["SecretID"]
        host.set_up("init")

        assert "would write key" in host.verdigris("consul", "import", "--dry-run")
        assert host.verdigris("query", "SELECT count(*) FROM discovery_kv") == "0\n"
        host.verdigris("consul", "import", "--exclude", "vault/")
        assert host.verdigris("consul", "import").count("0 to write, 0 to delete, 0 changed") == 4

        assert on_node(host, "kv/changed?raw").body == b"\x00\xff"
        assert on_node(host, "kv/vault/secret").status == 404
        assert on_node(host, f"query/{query}/execute").json()["Nodes"][0]["Node"]["Node"] == "rds"
        assert on_node(host, "kv/both", "PUT", token=staging).status == 403
        assert on_node(host, "kv/both", "PUT", token=writer["SecretID"]).status == 200
        assert on_node(host, "kv/ours/%C3%A4%20b", "PUT").status == 200
        refusal = host.verdigris("consul", "import", status=1, CONSUL_HTTP_TOKEN=blind)
        assert "cannot read every key" in refusal
        assert on_node(host, "kv/deleted").status == 200

        host.write("kv/changed", b"2")
        host.write("kv/both", b"2")
        for path in ("kv/deleted", f"query/{query}", f"acl/token/{writer['AccessorID']}"):
            host.write(path, method="DELETE")
        host.write("catalog/deregister", {"Node": "rds", "CheckID": "up"})
        printed = host.verdigris("consul", "import", "--write-back", status=1)

        assert "conflict in key both: both sides have changed it" in printed
        assert on_node(host, "kv/both?raw").text == "from the node"
        assert host.call("kv/ours/%C3%A4%20b?raw").text == "from the node"
        assert on_node(host, "kv/changed", token=writer["SecretID"]).status == 403
        assert on_node(host, "health/node/rds").json() == []
        assert host.verdigris("consul", "import", "--overwrite").count("0 to write, 0 to del") == 3
        assert "no differences" in host.verdigris("consul", "compare")


@pytest.mark.slow
def test_many_keys_and_tokens_fit_the_memory_limit(directory: Path) -> None:
    limit = {"VERDIGRIS_MEMORY_LIMIT_MIB": "512", "VERDIGRIS_JAVA_OPTS": ""}
    value = base64.b64encode(bytes(200)).decode()
    with datacenter(directory, "a") as [host]:
        keys = [f"app/{number % 100}/setting-{number}" for number in range(100_000)]
        for start in range(0, len(keys), OPERATIONS_MAX):
            batch = keys[start : start + OPERATIONS_MAX]
            host.write(
                "txn", [{"KV": {"Verb": "set", "Key": key, "Value": value}} for key in batch]
            )
        identities = [{"ServiceIdentities": [{"ServiceName": f"s{n}"}]} for n in range(1000)]
        secrets = [host.write("acl/token", each)["SecretID"] for each in identities]
        host.set_up("init", **limit)

        printed = host.verdigris("consul", "import", status=0, **limit)

        assert "key: 100000 in Consul, 100000 to write" in printed
        assert "copying each key: " in printed
        await_equal(lambda: len(on_node(host, "kv/?keys").json()), len(keys))
        assert len(on_node(host, "catalog/nodes", token=secrets[-1]).json()) == 1

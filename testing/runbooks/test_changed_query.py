"""The section "Changing a query" of docs/reference/discovery.md, with a SQL zone."""

from pathlib import Path

import dns.message
import dns.query

from harness import launchers
from harness.addresses import reserve_port
from harness.plain import PlainNode
from harness.waiting import await_equal

EXAMPLE = launchers.REPOSITORY / "examples/fleet"


def test_reload_keeps_the_previous_query_of_a_zone(tmp_path: Path) -> None:
    port = reserve_port()

    def configure(query: str) -> None:
        zone = f'[[discovery.dns_zones]]\nname = "apps"\nquery = "{query}"'
        node.configure(f'[discovery]\ndns_addr = "127.0.0.1:{port}"\n{zone}')

    def resolve(name: str) -> list[str]:
        response = dns.query.udp(dns.message.make_query(name, "A"), "127.0.0.1", 5, port)
        return [str(record) for records in response.answer for record in records]

    with PlainNode(tmp_path / "node", (EXAMPLE / "schema.sql").read_text()) as node:
        configure("SELECT app AS name, address AS value FROM machines")
        node.start()

        configure("SELECT app AS name, address AS value FORM machines")
        assert "cannot be parsed" in node.run_rejected("reload")

        configure("SELECT app AS name, ip AS value FROM machines")
        assert "no such column: ip" in node.try_run("config", "check").stderr
        result = node.try_run("reload")
        assert result.returncode == 0
        assert "no such column: ip" in result.stdout + result.stderr
        assert [each["code"] for each in node.health()["problems"]] == ["dns_zone_failing"]
        node.execute("INSERT INTO machines VALUES ('a', '1', 'shop', '10.0.0.1', 80, NULL)")
        await_equal(lambda: resolve("shop.apps"), ["10.0.0.1"])

        schema = node.directory / "schema.sql"
        schema.write_text(schema.read_text().replace("port ", "ip TEXT DEFAULT '10.0.0.2', port "))
        assert "no such column" not in node.try_run("config", "check").stderr
        result = node.try_run("reload")
        assert "no such column" not in result.stdout + result.stderr
        await_equal(lambda: resolve("shop.apps"), ["10.0.0.2"])

"""consul-template."""

from pathlib import Path

from discovery.support import tools
from discovery.support.cluster import Cluster
from harness.processes import Process
from harness.waiting import await_equal

TEMPLATE = """\
{{ range service "blue.web~_agent" }}{{ .ID }}@{{ .Node }} {{ .Address }}:{{ .Port }}; {{ end }}
{{ range services }}{{ if ne .Name "consul" }}{{ .Name }} {{ end }}{{ end }}
{{ range nodes }}{{ .Node }} {{ end }}{{ with node }}{{ .Node.Node }}{{ end }} {{ datacenters }}
{{ keyOrDefault "template/limit" "none" }} {{ range ls "template" }}{{ .Key }}{{ end }}
"""


def test_file_follows_services_and_keys(cluster: Cluster, tmp_path: Path) -> None:
    source, target = tmp_path / "in", tmp_path / "out"
    source.write_text(TEMPLATE)
    command: list[str | Path] = [
        tools.go("github.com/hashicorp/consul-template"),
        f"-consul-addr={cluster.second.address}",
        "-kill-signal=SIGTERM",
        "-vault-renew-token=false",
        f"-template={source}:{target}",
    ]

    def lines() -> list[str]:
        return [line.strip() for line in target.read_text().splitlines()]

    nodes = "first second second [dc1]"
    with Process(command, tmp_path / "client.log"):
        await_equal(lines, ["", "", nodes, "none"])
        cluster.first.register(
            "web", Port=80, Tags=["blue"], Check={"TTL": "10m", "Status": "passing"}
        )
        cluster.first.write("kv/template/limit", b"5")
        await_equal(lines, ["web@first 127.0.0.1:80;", "web", nodes, "5 limit"])
        cluster.first.write("agent/check/fail/service:web")
        cluster.first.delete("kv/template/limit")
        await_equal(lines, ["", "web", nodes, "none"])

"""Runs Corrosion in place of Verdigris."""

from http.client import HTTPConnection

from harness.api import headers
from harness.host import API_PORT
from harness.sites import DistantHost
from harness.waiting import await_true
from harness.web import Response, request


class CorrosionHost(DistantHost):
    """A host with Corrosion's defaults, and without TLS or access control."""

    def join(self, first: DistantHost | None) -> None:
        self.data.mkdir()
        self.config.write_text(f"""
db = {{ path = "{self.database}", schema_paths = ["{self.directory}/schema"] }}
api = {{ addr = "{self.ip}:{API_PORT}" }}
admin = {{ path = "{self.directory}/admin.sock" }}

[gossip]
addr = "{self.address}"
bootstrap = {[first.address] if first else []}
plaintext = true
""")

    def await_ready(self) -> None:
        def has_tables() -> bool:
            self.process.require_running()
            return self.column("SELECT count(*) FROM documents") == [0]

        await_true(f"{self.name} to be ready", has_tables)

    def peer_count(self) -> int:
        return self.run("cluster", "members").count('"rtts"')

    @property
    def admin_token(self) -> str:
        return ""

    def connect(self) -> HTTPConnection:
        return HTTPConnection(self.ip, API_PORT)

    def api(self, method: str, path: str, body: object = None, token: str = "") -> Response:
        return request(API_PORT, method, path, body, headers(token), self.ip)

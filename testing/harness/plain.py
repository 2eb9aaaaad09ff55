"""Nodes with a handwritten configuration, for tests of clients."""

import json
from collections.abc import Sequence
from pathlib import Path

from harness.addresses import reserve_port
from harness.api import ApiClient, headers
from harness.certificates import Certificate
from harness.node import Node
from harness.web import Response, request, tls_context


class PlainNode(Node, ApiClient):
    """A node with plaintext gossip, on reserved ports of 127.0.0.1. Call `configure` first."""

    def __init__(
        self, directory: Path, schema: str = "", token: str = "", tls: Certificate | None = None
    ) -> None:
        """This object sends `token` with its requests. With `tls`, the API serves HTTPS."""
        super().__init__(directory.name, directory)
        self.token = token
        self.api_port = reserve_port()
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.api_port}"
        self.address = f"127.0.0.1:{reserve_port()}"  # of gossip
        self._tls = tls
        self._schema = schema

    def configure(self, more: str = "", peers: Sequence[str] = ()) -> None:
        """Writes the configuration, which a running node reloads.

        `more` is TOML. It must use dotted keys to add to `db`, `api` and `gossip`.
        """
        keys: dict[str, object] = {
            "db.path": self.directory / "state.db",
            "admin.uds_path": self.directory / "admin.sock",
            "api.bind_addr": f"127.0.0.1:{self.api_port}",
            "gossip.bind_addr": self.address,
            "gossip.bootstrap": peers,
            "gossip.plaintext": True,
        }
        if self._schema:
            keys["db.schema_paths"] = [self._write("schema.sql", self._schema)]
        if self._tls:
            keys |= {"api.tls.cert_file": self._tls.chain, "api.tls.key_file": self._tls.key}
        lines = [f"{key} = {json.dumps(value, default=str)}" for key, value in keys.items()]
        self._write(self.config.name, "\n".join([*lines, more, ""]))

    def api(self, method: str, path: str, body: object = None, token: str = "") -> Response:
        tls = tls_context(self._tls.ca) if self._tls else None
        return request(self.api_port, method, path, body, headers(token or self.token), tls=tls)

    def _write(self, name: str, text: str) -> Path:
        """Replaces a file atomically, because the node may be reading it."""
        temporary = self.directory / f"{name}.new"
        temporary.write_text(text)
        return temporary.replace(self.directory / name)

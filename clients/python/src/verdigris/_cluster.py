"""Builds requests and decides where to send them. Both clients share it, so it performs no I/O."""

import json
import math
import os
import re
import secrets
import ssl
import threading
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

import httpx

from ._errors import (
    OutcomeUnknownError,
    VerdigrisError,
    connection_failed,
    is_response_lost,
    may_have_run,
)
from ._positions import Positions
from ._values import Statement, encode_statement

LIMITS = httpx.Limits(max_connections=None, max_keepalive_connections=64)
"""Each live result occupies a connection, so a limit on connections would block other requests."""
_CONNECT_SECONDS_MAX = 5
_GRACE_SECONDS = 5
"""How long the client waits for a node beyond the request's time limit."""
_RETRY_DELAYS = (0.1, 0.4, 1.5)
"""The seconds before each repetition of a transaction whose response was lost."""
_REJECTED = (400, 409, 422)
"""These statuses show that no earlier attempt has committed, because it would be replayed."""


@dataclass(frozen=True)
class Call:
    """A request that is not yet addressed to a node."""

    path: str
    query: Mapping[str, str | int | None]
    body: str | None
    silence: float
    after_writes: bool = True
    idempotency_key: str | None = None


class Cluster:
    """The nodes of a client, and which of them it tries first. Thread-safe."""

    def __init__(
        self,
        nodes: str | Sequence[str],
        token: str | None,
        timeout: float,
        positions: Positions | None,
    ) -> None:
        self.nodes = [_normalize(node) for node in ([nodes] if isinstance(nodes, str) else nodes)]
        if not self.nodes:
            raise ValueError("expected at least one node address")
        self._token = (token or "").removeprefix("\ufeff").strip()
        if not (self._token.isascii() and self._token.isprintable()):
            raise ValueError("the token must consist of printable ASCII characters")
        self._first = self.nodes[0]
        self._timeout = timeout
        self._positions = positions
        self._lock = threading.Lock()

    def demote(self, node: str) -> None:
        """Moves a node that has failed to the end of the order."""
        with self._lock:
            self.nodes = sorted(self.nodes, key=lambda other: other == node)

    def request(self, node: str, call: Call) -> httpx.Request:
        query = {"errors": "structured", "values": "lossless", **call.query}
        headers = {
            "authorization": self._token and f"Bearer {self._token}",
            "content-type": call.body and "application/json",
            "idempotency-key": call.idempotency_key,
            "verdigris-after": str(self._positions or "") if call.after_writes else None,
        }
        timeout = httpx.Timeout(call.silence, connect=_CONNECT_SECONDS_MAX)
        return httpx.Request(
            "GET" if call.body is None else "POST",
            node + call.path,
            params={name: value for name, value in query.items() if value is not None},
            headers={name: value for name, value in headers.items() if value},
            content=call.body,
            extensions={"timeout": timeout.as_dict()},
        )

    def record(self, response: httpx.Response) -> None:
        """Stores the position, which an error also has if the transaction has committed."""
        if self._positions is not None:
            self._positions.add(response.headers.get("verdigris-position", ""))

    def query(self, statement: Statement, timeout: float | None) -> "Attempts":
        limit = whole_seconds(self._timeout if timeout is None else timeout)
        body = json.dumps(encode_statement(statement))
        return self.read(Call("/v1/queries", {"timeout": limit}, body, limit + _GRACE_SECONDS))

    def read(self, call: Call) -> "Attempts":
        """A single node gets two attempts, because a pooled connection may have been closed."""
        return Attempts(self, call, self.nodes if len(self.nodes) > 1 else self.nodes * 2)

    def transaction(
        self,
        statements: Iterable[Statement],
        timeout: float | None,
        replicas: int | Literal["all"] | None,
        key: str | None,
        node: str | None,
    ) -> "Attempts":
        if isinstance(statements, str):
            raise TypeError("expected a list of statements; use execute() for a single one")
        if key is not None and not re.fullmatch(r"(?! )[ -~]{1,255}(?<! )", key):
            raise ValueError("an idempotency key must have 1 to 255 printable ASCII characters")
        limit = whole_seconds(self._timeout if timeout is None else timeout)
        call = Call(
            "/v1/transactions",
            {"timeout": limit, "replicas": replicas},
            json.dumps([encode_statement(statement) for statement in statements]),
            limit + _GRACE_SECONDS,
            idempotency_key=key or secrets.token_hex(16),
        )
        only = node or (key and self._first)
        return Attempts(self, call, [_normalize(only)] if only else self.nodes)


class Attempts:
    """Selects the node for each attempt of one call.

    A transaction that may have run is repeated only at the same node, which knows its key.
    """

    def __init__(self, cluster: Cluster, call: Call, nodes: list[str]) -> None:
        self.call = call
        self.node, *self._others = nodes
        self._cluster = cluster
        self._delays = list(_RETRY_DELAYS)
        self._lost: VerdigrisError | None = None

    def retry(self, error: VerdigrisError) -> float:
        """Returns the seconds to wait before the next attempt, or raises if there is none."""
        key = self.call.idempotency_key
        if key is not None and (self._lost or may_have_run(error)):
            self._lost = self._lost or error
            if error.committed or error.status in _REJECTED:
                raise error
            if self._delays:
                return self._delays.pop(0)
            self._cluster.demote(self.node)
            message = f"the transaction may have committed: {self._lost}"
            raise OutcomeUnknownError(message, node=self.node, idempotency_key=key) from self._lost
        if not is_response_lost(error) and error.status != 503:
            raise error
        self._cluster.demote(self.node)
        if not self._others:
            raise error
        self.node = self._others.pop(0)
        return 0


@contextmanager
def translating_errors(node: str) -> Iterator[None]:
    try:
        yield
    except (httpx.RequestError, ssl.SSLError) as cause:
        raise connection_failed(node, cause) from cause


def whole_seconds(seconds: float) -> int:
    if not 0 < seconds < math.inf:
        raise ValueError(f"expected a positive number of seconds, but got {seconds}")
    return math.ceil(seconds)


def tls_context(ca_file: str | os.PathLike[str] | None) -> ssl.SSLContext:
    if ca_file is None:
        return ssl.create_default_context()
    content = Path(ca_file).read_bytes()
    try:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(cadata=content.decode("ascii", errors="ignore"))
    except (ssl.SSLError, ValueError) as cause:
        raise ValueError(f"the CA file {ca_file} must contain PEM certificates in UTF-8") from cause
    return context


def _normalize(address: str) -> str:
    if not re.fullmatch(r"https?://[^/?#@\s]+(/[^?#\s]*)?", address, re.IGNORECASE):
        raise ValueError(f"expected an address such as http://127.0.0.1:8080, not {address!r}")
    return address.rstrip("/")

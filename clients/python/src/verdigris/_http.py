"""Sends one request to one node."""

import ipaddress
import os
import re
import ssl
from collections.abc import Iterator, Mapping
from contextlib import aclosing, contextmanager
from dataclasses import dataclass
from pathlib import Path

import httpx

from ._errors import connection_failed, response_error

_LIMITS = httpx.Limits(max_connections=None, max_keepalive_connections=64)
"""Each live result occupies a connection, so a limit on connections would block other requests."""
_CONNECT_SECONDS_MAX = 5
GRACE_SECONDS = 5
"""How long the client waits for a node beyond the request's time limit."""


@dataclass(frozen=True)
class Call:
    """A request that is not yet addressed to a node."""

    path: str
    query: Mapping[str, str | int | None]
    body: str | None
    silence: float
    """How long the node may send nothing."""
    timeout: int | None = None
    """The time limit on the node."""
    idempotency_key: str | None = None
    """Set for every transaction."""


class Transport:
    """The connections of a client, and the settings that apply to all requests."""

    def __init__(self, token: str | None, tls: ssl.SSLContext) -> None:
        self._token = (token or "").removeprefix("\ufeff").strip()
        if not (self._token.isascii() and self._token.isprintable()):
            raise ValueError("the token must consist of printable ASCII characters")
        self._tls = tls
        # Concurrent requests get a pool each, because the cost of a request in HTTPX grows with the
        # square of its pool's connections.
        self._pools: list[httpx.AsyncClient] = []
        self._idle: dict[bool, list[httpx.AsyncClient]] = {False: [], True: []}
        """By whether they use the proxy that the environment specifies."""
        self._is_closed = False

    async def send(self, node: str, call: Call, after: str = "") -> httpx.Response:
        """Returns a response of any status. Only a result with rows has yet to be read."""
        query = {"errors": "structured", "values": "lossless", "timeout": call.timeout}
        headers = {
            "authorization": self._token and f"Bearer {self._token}",
            "content-type": call.body and "application/json",
            "idempotency-key": call.idempotency_key,
            "verdigris-after": after,
        }
        request = httpx.Request(
            "GET" if call.body is None else "POST",
            node + call.path,
            params={name: v for name, v in {**query, **call.query}.items() if v is not None},
            headers={name: value for name, value in headers.items() if value},
            content=call.body,
            extensions={
                "timeout": httpx.Timeout(call.silence, connect=_CONNECT_SECONDS_MAX).as_dict()
            },
        )
        if self._is_closed:
            raise RuntimeError("the client is closed")
        may_use_proxy = not _is_loopback(request.url.host)
        idle = self._idle[may_use_proxy]
        if not idle:
            self._pools.append(
                httpx.AsyncClient(verify=self._tls, limits=_LIMITS, trust_env=may_use_proxy)
            )
            idle.append(self._pools[-1])
        pool = idle.pop()
        try:
            with translating_errors(node):
                response = await pool.send(request, stream=True)
            if response.status_code != 200 or call.idempotency_key:
                await read_all(node, response)
            return response
        finally:
            idle.append(pool)

    async def aclose(self) -> None:
        self._is_closed = True
        for pool in self._pools:
            await pool.aclose()


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host.rstrip(".") == "localhost"


async def read_all(node: str, response: httpx.Response) -> bytes:
    with translating_errors(node):
        async with aclosing(response):
            return await response.aread()


def check_status(node: str, response: httpx.Response) -> None:
    if response.status_code != 200:
        raise response_error(node, response.status_code, response.content)


@contextmanager
def translating_errors(node: str) -> Iterator[None]:
    try:
        yield
    except (httpx.RequestError, ssl.SSLError) as cause:
        raise connection_failed(node, cause) from cause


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


def normalize(address: str) -> str:
    if not re.fullmatch(r"https?://[^/?#@\s]+(/[^?#\s]*)?", address, re.IGNORECASE):
        raise ValueError(f"expected an address such as http://127.0.0.1:8080, not {address!r}")
    return address.rstrip("/")

"""A minimal client for PostgreSQL's protocol that returns values exactly as they are sent."""

import socket
import struct
from dataclasses import dataclass, field


@dataclass
class Result:
    columns: list[tuple[str, int]] = field(default_factory=list)
    rows: list[list[str | None]] = field(default_factory=list)
    tag: str = ""
    state: str = ""
    message: str = ""

    def __str__(self) -> str:
        return f"{self.state} {self.message}" if self.state else f"{self.columns} {self.rows}"


def _message(kind: bytes, body: bytes) -> bytes:
    return kind + struct.pack("!i", len(body) + 4) + body


class Connection:
    def __init__(self, port: int, database: str) -> None:
        self._socket = socket.create_connection(("127.0.0.1", port), timeout=120)
        self._stream = self._socket.makefile("rb")
        startup = f"user\0app\0database\0{database}\0\0".encode()
        self._socket.sendall(_message(b"", struct.pack("!i", 196608) + startup))
        self._receive()

    def run(self, sql: str, parameters: tuple[str, ...] = (), oids: tuple[int, ...] = ()) -> Result:
        """Runs a statement, with the extended protocol if it has parameters."""
        if not parameters:
            self._socket.sendall(_message(b"Q", sql.encode() + b"\0"))
            return self._receive()
        values = b"".join(struct.pack("!i", len(v.encode())) + v.encode() for v in parameters)
        types = struct.pack(f"!h{len(oids)}i", len(oids), *oids)
        self._socket.sendall(
            _message(b"P", b"\0" + sql.encode() + b"\0" + types)
            + _message(b"B", b"\0\0\0\0" + struct.pack("!h", len(parameters)) + values + b"\0\0")
            + _message(b"D", b"P\0")
            + _message(b"E", b"\0" * 5)
            + _message(b"S", b"")
        )
        return self._receive()

    def _receive(self) -> Result:
        result = Result()
        while True:
            header = self._stream.read(5)
            if len(header) < 5:
                raise ConnectionError(f"the server closed the connection: {result.message}")
            kind, size = struct.unpack("!ci", header)
            body = self._stream.read(size - 4)
            if kind == b"Z":
                return result
            if kind == b"E":
                fields = {part[:1]: part[1:].decode() for part in body.split(b"\0") if part}
                result.state, result.message = fields[b"C"], fields[b"M"]
            elif kind == b"T":
                result.columns = _columns(body)
            elif kind == b"D":
                result.rows.append(_row(body))
            elif kind == b"C":
                result.tag = body[:-1].decode()


def _columns(body: bytes) -> list[tuple[str, int]]:
    columns, at = [], 2
    while at < len(body):
        end = body.index(0, at)
        columns.append((body[at:end].decode(), struct.unpack_from("!i", body, end + 7)[0]))
        at = end + 19
    return columns


def _row(body: bytes) -> list[str | None]:
    row: list[str | None] = []
    at = 2
    while at < len(body):
        size = struct.unpack_from("!i", body, at)[0]
        row.append(None if size < 0 else body[at + 4 : at + 4 + size].decode())
        at += 4 + max(size, 0)
    return row

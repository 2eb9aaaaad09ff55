"""Runs the program that exposes one client through JSON lines."""

import json
import select
import subprocess
from contextlib import suppress
from typing import Any

from cluster import WAIT_SECONDS


class Driver:
    def __init__(self, command: list[str]) -> None:
        self._command = command
        self._process: subprocess.Popen[bytes] | None = None

    def call(self, operation: str, arguments: dict[str, Any]) -> dict[str, Any]:
        self._process = process = self._process or subprocess.Popen(
            self._command, stdin=subprocess.PIPE, stdout=subprocess.PIPE
        )
        assert process.stdin and process.stdout
        with suppress(BrokenPipeError):  # Reported below.
            process.stdin.write(json.dumps({"op": operation, **arguments}).encode() + b"\n")
            process.stdin.flush()
        ready, _, _ = select.select([process.stdout], [], [], WAIT_SECONDS)
        line = process.stdout.readline() if ready else b""
        if not line:
            self.close()
            raise AssertionError(f"the driver exited or did not answer {operation}")
        reply: dict[str, Any] = json.loads(line)
        for field in reply.keys() & {"rows", "returned"}:
            reply[field] = [{name: _decode(row[name]) for name in row} for row in reply[field]]
        if "generated" in reply:
            reply["generated"] = _decode(reply["generated"])
        return reply

    def close(self) -> None:
        if self._process:
            self._process.kill()
            with suppress(BrokenPipeError):
                self._process.communicate()
            self._process = None


def encode_statement(statement: str | list[Any]) -> dict[str, Any]:
    sql, params = (statement, []) if isinstance(statement, str) else statement
    if isinstance(params, dict):
        return {"sql": sql, "named": {name: _encode(value) for name, value in params.items()}}
    return {"sql": sql, "params": [_encode(value) for value in params]}


def _encode(value: object) -> str:
    """Values travel as `TYPE:TEXT`, which is independent of the encoding under test."""
    match value:
        case None:
            return "null:"
        case int():
            return f"int:{value}"
        case float():
            return f"real:{json.dumps(value)}"
        case bytes():
            return f"blob:{value.hex()}"
        case dict():
            [(kind, text)] = value.items()
            return f"{kind}:{text}"
    return f"text:{value}"


def _decode(value: str) -> object:
    kind, text = value.split(":", 1)
    parsers = {
        "null": lambda _: None,
        "int": int,
        "real": float,
        "blob": bytes.fromhex,
        "text": str,
    }
    return parsers[kind](text)

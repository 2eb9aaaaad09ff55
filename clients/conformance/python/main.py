"""The conformance driver for the Python clients. Its argument is `sync` or `asyncio`."""

import asyncio
import inspect
import json
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from datetime import date, datetime
from decimal import Decimal
from functools import partial
from itertools import islice
from typing import Any
from uuid import UUID

from verdigris import AsyncClient, Change, Client, Params, Row, VerdigrisError

IS_ASYNC = sys.argv[1] == "asyncio"


def decode(value: str) -> Any:
    kind, text = value.split(":", 1)
    parsers = {
        "null": lambda _: None,
        "int": int,
        "real": float,
        "blob": bytes.fromhex,
        "text": str,
        "instant": datetime.fromisoformat,
        "local": datetime.fromisoformat,
        "date": date.fromisoformat,
        "decimal": Decimal,
        "uuid": UUID,
    }
    return parsers[kind](text)


def encode(value: object) -> str:
    kind = {type(None): "null", int: "int", float: "real", bytes: "blob", str: "text"}[type(value)]
    return f"{kind}:{value.hex() if isinstance(value, bytes) else value}"


def encode_rows(rows: list[Row]) -> list[dict[str, str]]:
    return [{name: encode(value) for name, value in row.items()} for row in rows]


def statement(command: dict[str, Any]) -> tuple[str, Params]:
    if "named" in command:
        return command["sql"], {name: decode(value) for name, value in command["named"].items()}
    return command["sql"], [decode(value) for value in command["params"]]


async def result_of(call: Any) -> Any:
    return await call if inspect.isawaitable(call) else call


class Driver:
    def __init__(self) -> None:
        self.client: Any = None
        self.result: Any = None
        self.heartbeat = 0

    async def connect(self, command: dict[str, Any]) -> dict[str, Any]:
        for resource in filter(None, [self.result, self.client]):
            await result_of(resource.aclose() if IS_ASYNC else resource.close())
        self.heartbeat = command["heartbeat"]
        options = {name: command.get(name) for name in ("token", "ca_file", "timeout")}
        self.client = (AsyncClient if IS_ASYNC else Client)(command["nodes"], **options)
        return {}

    async def transact(self, command: dict[str, Any]) -> dict[str, Any]:
        done = await result_of(
            self.client.transact(
                [statement(each) for each in command["statements"]],
                replicas=command.get("replicas"),
                idempotency_key=command.get("key"),
                node=command.get("node"),
            )
        )
        return {
            "rows_affected": [result.rows_affected for result in done.results],
            "returned": encode_rows(done.results[-1].rows),
            "generated": encode(done.results[-1].last_insert_rowid),
            "node": done.node,
            "position": done.position,
            "replayed": done.replayed,
            "notices": done.notices,
        }

    async def burst(self, command: dict[str, Any]) -> dict[str, Any]:
        statements = [statement(each) for each in command["statements"]]
        transact = partial(self.client.transact, statements, replicas=command.get("replicas"))
        with ThreadPoolExecutor(command["count"]) as threads:
            calls = [
                transact() if IS_ASYNC else asyncio.wrap_future(threads.submit(transact))
                for _ in range(command["count"])
            ]
            results = await asyncio.gather(*calls, return_exceptions=True)
        return {"outcomes": [getattr(each, "code", None) or each.node for each in results]}

    async def query(self, command: dict[str, Any]) -> dict[str, Any]:
        if "limit" not in command:
            rows = await result_of(self.client.query(*statement(command)))
        elif IS_ASYNC:
            async with self.client.stream(*statement(command)) as stream:
                rows = [await anext(stream) for _ in range(command["limit"])]
        else:
            with self.client.stream(*statement(command)) as stream:
                rows = list(islice(stream, command["limit"]))
        return {"rows": encode_rows(rows)}

    async def live(self, command: dict[str, Any]) -> dict[str, Any]:
        self.result = self.client.live(*statement(command), heartbeat=self.heartbeat)
        return {}

    async def next(self, _: dict[str, Any]) -> dict[str, Any]:
        event = await anext(self.result) if IS_ASYNC else next(self.result)
        kind = event.kind if isinstance(event, Change) else type(event).__name__.lower()
        return {"events": [kind], "rows": encode_rows(self.result.rows), "node": self.result.node}

    async def interrupt(self, _: dict[str, Any]) -> dict[str, Any]:
        if IS_ASYNC:
            with suppress(TimeoutError):
                await asyncio.wait_for(anext(self.result), 0.1)
            return {"ended": await anext(self.result, None) is None}
        threading.Timer(0.1, self.result.stop).start()
        list(self.result)
        return {"ended": True}

    async def positions(self, command: dict[str, Any]) -> dict[str, Any]:
        self.client.positions.add(command.get("add", ""))
        if command.get("clear"):
            self.client.positions.clear()
        return {"tokens": str(self.client.positions)}


async def main() -> None:
    driver = Driver()
    while line := await asyncio.to_thread(sys.stdin.readline):
        command = json.loads(line)
        try:
            reply = await getattr(driver, command["op"])(command)
        except VerdigrisError as error:
            reply = vars(error) | {
                "error": error.code,
                "class": type(error).__name__,
                "message": str(error),
                "key": getattr(error, "idempotency_key", None),
            }
        except (TypeError, ValueError) as error:
            reply = {"error": "invalid_argument", "message": str(error)}
        print(json.dumps(reply), flush=True)


asyncio.run(main())

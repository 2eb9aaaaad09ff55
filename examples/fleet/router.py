"""An HTTP proxy for APP.example.com. Usage: router.py NODE_URL CA_FILE LISTEN_ADDRESS PORT"""

import asyncio
import os
import random
import re
import sys
from asyncio import StreamReader, StreamWriter
from contextlib import closing, suppress
from functools import partial
from pathlib import Path

from verdigris import AsyncClient, AsyncLiveResult, Disconnected, Reset, Resumed, Row

QUERY = Path(__file__).with_name("routes.sql").read_text()


class RoutingTable:
    def __init__(self, live: AsyncLiveResult) -> None:
        self._live = live
        self._apps: dict[str, list[Row]] | None = None

    async def follow(self) -> None:
        async for event in self._live:
            self._apps = None  # Rebuilt at the next request, not for each of many changes.
            if isinstance(event, Disconnected | Resumed | Reset):
                print(event, flush=True)

    def machines(self, app: str) -> list[Row]:
        if self._apps is None:
            self._apps = {}
            for row in self._live.rows:
                machines = self._apps.setdefault(row["app"], [])
                if not machines or row["routable"] == machines[0]["routable"]:
                    machines.append(row)
        return self._apps.get(app, [])


async def copy(reader: StreamReader, writer: StreamWriter) -> None:
    with closing(writer), suppress(OSError):
        while data := await reader.read(65536):
            writer.write(data)
            await writer.drain()


async def forward(table: RoutingTable, reader: StreamReader, writer: StreamWriter) -> None:
    with closing(writer), suppress(OSError, EOFError, asyncio.LimitOverrunError):
        head = await asyncio.wait_for(reader.readuntil(b"\r\n\r\n"), 10)
        app = re.search(r"\nhost: *([a-z0-9-]+)\.", head.decode("latin-1").lower())
        machines = table.machines(app[1]) if app else []
        for machine in random.sample(machines, min(3, len(machines))):
            connecting = asyncio.open_connection(machine["address"], machine["port"])
            try:
                response, request = await asyncio.wait_for(connecting, 1)
            except OSError:
                continue
            request.write(head)
            await asyncio.gather(copy(reader, request), copy(response, writer))
            return
        writer.write(b"HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n")


async def main(node: str, ca_file: str, address: str, port: str) -> None:
    client = AsyncClient(node, ca_file=ca_file, token=os.environ["VERDIGRIS_API_TOKEN"])
    async with client, client.live(QUERY) as live:
        await anext(live)  # Accept no request before the first complete result.
        table = RoutingTable(live)
        async with await asyncio.start_server(partial(forward, table), address, int(port)):
            await table.follow()


asyncio.run(main(*sys.argv[1:]))

"""A wide-area network between loopback addresses, which delays, counts and drops datagrams."""

import heapq
import itertools
import selectors
import socket
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from threading import Event, Thread

from harness.host import GOSSIP_PORT, Host

Address = tuple[str, int]

_HIDDEN_PORT = GOSSIP_PORT + 100
_HEADER_BYTES = 28  # IPv4 and UDP
_POLL_SECONDS = 0.1


class Wan:
    """Receives the datagrams for each node's advertised address, and relays them to the node."""

    def __init__(self, delays: dict[frozenset[str], float]) -> None:
        """`delays` has the one-way delay between each pair of regions, in seconds."""
        self.cut_off: str | None = None  # a region that reaches no other
        self.bytes_between_regions = 0
        self._delays = delays
        self._regions: dict[str, str] = {}
        self._flows: dict[tuple[Address, str], socket.socket] = {}
        self._queue: list[tuple[float, int, socket.socket, bytes, Address]] = []
        self._sockets: list[socket.socket] = []
        self._order = itertools.count()
        self._selector = selectors.DefaultSelector()
        self._stop = Event()
        self._thread = Thread(target=self._run)
        self._thread.start()

    def attach(self, host: Host, region: str = "") -> None:
        """Puts a node that has not started behind the relay. Its region defaults to its name."""
        self._regions[host.ip] = region or host.name
        host.settings |= {
            "gossip.bind_addr": f"{host.ip}:{_HIDDEN_PORT}",
            "gossip.external_addr": host.address,
        }
        self._listen((host.ip, GOSSIP_PORT), self._forward)

    def close(self) -> None:
        self._stop.set()
        self._thread.join()
        for each in self._sockets:
            each.close()
        self._selector.close()

    def _listen(
        self, address: Address, receive: Callable[[socket.socket, bytes, Address], None]
    ) -> socket.socket:
        opened = socket.socket(type=socket.SOCK_DGRAM)
        self._sockets.append(opened)
        opened.bind(address)
        self._selector.register(opened, selectors.EVENT_READ, (opened, receive))
        return opened

    def _forward(self, public: socket.socket, data: bytes, source: Address) -> None:
        """Sends from the source's IP address, which the receiver checks, and relays the replies."""
        ip = public.getsockname()[0]
        if (source, ip) not in self._flows:
            reply = partial(self._reply, public, source)
            self._flows[source, ip] = self._listen((source[0], 0), reply)
        self._send(self._flows[source, ip], data, (ip, _HIDDEN_PORT))

    def _reply(
        self, public: socket.socket, to: Address, _flow: socket.socket, data: bytes, _from: Address
    ) -> None:
        self._send(public, data, to)

    def _send(self, sender: socket.socket, data: bytes, to: Address) -> None:
        regions = frozenset({self._regions[sender.getsockname()[0]], self._regions[to[0]]})
        if len(regions) > 1:
            if self.cut_off in regions:
                return
            self.bytes_between_regions += len(data) + _HEADER_BYTES
        due = time.monotonic() + self._delays.get(regions, 0)
        heapq.heappush(self._queue, (due, next(self._order), sender, data, to))

    def _run(self) -> None:
        while not self._stop.is_set():
            timeout = self._queue[0][0] - time.monotonic() if self._queue else _POLL_SECONDS
            for key, _ in self._selector.select(timeout):
                ready, receive = key.data
                receive(ready, *ready.recvfrom(65_535))
            while self._queue and self._queue[0][0] <= time.monotonic():
                _, _, sender, data, to = heapq.heappop(self._queue)
                with suppress(OSError):  # UDP may lose datagrams
                    sender.sendto(data, to)

"""Reserves ports and loopback addresses. Each stays reserved until this process ends.

Tests restart servers on the same address, and configure peers before they run, so those servers
cannot bind port 0. A reservation is a socket that is bound, but never listens.
"""

import socket

# Below the kernel's ephemeral ports, so that no client gets the UDP port of the same number.
_PORTS = range(6_700, 8_000)
_reservations: list[socket.socket] = []


def reserve_port() -> int:
    """Returns a TCP and UDP port on 127.0.0.1, for a server that sets SO_REUSEADDR, as most do."""
    for port in _PORTS:
        reservation = socket.socket()
        try:
            reservation.bind(("127.0.0.1", port))
            with socket.socket(type=socket.SOCK_DGRAM) as udp:
                udp.bind(("127.0.0.1", port))
        except OSError:
            reservation.close()
            continue
        # Linux now admits the server, but still rejects the `bind` above, which lacks the option.
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        _reservations.append(reservation)
        return port
    raise OSError(f"no port in {_PORTS} is free")


def reserve_subnet() -> str:
    """Returns the prefix of a loopback /24, such as `127.26.44`, whose hosts may use any port."""
    high, low = divmod(reserve_port(), 256)
    return f"127.{high}.{low}"

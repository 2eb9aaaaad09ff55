"""Sends requests to the proxy on host a while the others fail. `run` starts this program."""

import signal
import sys
import time
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from pathlib import Path

from hosts import TIMEOUT_SECONDS, Host, create_switch, wait_until
from proxies import PROXIES

INTERVAL_SECONDS = 0.02
SUCCESSES_IN_A_ROW = 100
ROW = "{:<24}{:>9}{:>8}{:>14}{:>9}   {}"

# Two rows that no proxy can use, and a working machine of an app with a long name.
LONG_NAME = "checkout-preview-1234-fix-login-redirect"
BAD_ROWS = f"""
REPLACE INTO machines (host, id, app, address, port)
VALUES ('b', 'x1', 'blog', '10.0.0.2', 9001.5), ('b', 'x2', 'a b;', '', 80);
REPLACE INTO machines (host, id, app, address, port)
SELECT host, 'x3', '{LONG_NAME}', address, port FROM machines WHERE id = 'b1'
"""


def request(proxy: Host, app: str = "shop") -> str | None:
    """Returns the ID of the machine that responded, or None if the request failed."""
    try:
        with closing(HTTPConnection(proxy.address, 8000, timeout=30)) as connection:
            connection.request("GET", "/", headers={"Host": f"{app}.example.com"})
            response = connection.getresponse()
            return response.read().decode() if response.status == 200 else None
    except OSError, HTTPException:
        return None


def measure(title: str, proxy: Host, event: Callable[[], None]) -> None:
    """Sends requests during an event, and then until they have stopped failing. Prints a row."""
    start = time.monotonic()
    reloads_before = proxy.reloads()
    sent: list[tuple[float, Future[str | None]]] = []
    with ThreadPoolExecutor(SUCCESSES_IN_A_ROW) as threads:

        def send() -> None:
            if time.monotonic() - start > TIMEOUT_SECONDS:
                raise TimeoutError(f"requests still fail after the event '{title}'")
            sent.append((time.monotonic() - start, threads.submit(request, proxy)))
            time.sleep(INTERVAL_SECONDS)

        happening = threads.submit(event)
        while not happening.done():
            send()
        happening.result()
        machines: set[str | None] = {None}
        while None in machines:
            for _ in range(SUCCESSES_IN_A_ROW):
                send()
            machines = {response.result() for _, response in sent[-SUCCESSES_IN_A_ROW:]}
    failed = [seconds for seconds, response in sent if response.result() is None]
    last = f"{failed[-1]:.1f} s" if failed else "-"
    served = " ".join(sorted(filter(None, machines)))
    reloads = proxy.reloads() - reloads_before
    print(ROW.format(title, len(sent), len(failed), last, reloads, served), flush=True)


def run(a: Host, b: Host, c: Host) -> None:
    token = a.init()
    b.join(token)
    c.join(token)
    wait_until("all machines respond", lambda: len({request(a) for _ in range(12)} - {None}) == 6)

    def write_bad_rows() -> None:
        def is_routed() -> bool:
            b.verdigris("exec", BAD_ROWS)  # again, in case the worker has just deleted them
            return request(a, LONG_NAME) == "b1"

        wait_until("the new app responds", is_routed)

    def crash_agent() -> None:
        b.crash_agent()
        query = "SELECT state FROM verdigris_hosts WHERE name = 'b'"
        wait_until("a has noticed the crash", lambda: "unsupervised" in a.verdigris("query", query))

    print(ROW.format("Event", "Requests", "Failed", "Last failure", "Reloads", "Then served by"))
    measure("all hosts run", a, lambda: None)
    measure("other apps get bad rows", a, write_bad_rows)
    measure("another app's row flaps", a, b.flap)
    measure("host c loses power", a, c.power_off)
    measure("the agent of b crashes", a, crash_agent)


def main(launcher: str, data: str, proxy: str) -> None:
    signal.signal(signal.SIGINT, lambda *_: sys.exit(130))
    create_switch()
    hosts = [
        Host(name, f"10.0.0.{number}", launcher, Path(data), PROXIES[proxy])
        for number, name in enumerate("abc", 1)
    ]
    try:
        run(*hosts)
    except Exception:
        for log in sorted(Path(data).glob("*/log")):
            print(f"{log}:", *log.read_text().splitlines()[-15:], sep="\n  ", file=sys.stderr)
        raise


main(*sys.argv[1:])

"""Prints the time from starting `corrosion agent` on Corrosion's database to the first query."""

import sys
import tempfile
import time
from contextlib import ExitStack, closing
from pathlib import Path

from corrosion.support.database import CorrosionDatabase, Write
from corrosion.support.host import Host
from harness.network import Network

ROUNDS = 3
SPEC_BYTES = 500


def measure(rows: int) -> str:
    with ExitStack() as cleanup:
        root = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        host = Host(cleanup.enter_context(closing(Network())), root, 1, [], None)
        cleanup.callback(host.node.kill)
        with closing(CorrosionDatabase(host.database, 1, {})) as corrosion:
            corrosion.apply(
                # An odd multiplier scatters the keys, as random IDs are.
                Write(1, n, f"{n * 0x9E3779B97F4A7C15 % 2**64:016x}", "one", spec_bytes=SPEC_BYTES)
                for n in range(1, rows + 1)
            )
        megabytes = host.database.stat().st_size / 1e6
        host.run(host.binary, "--version")  # records the launcher's AOT cache
        start = time.monotonic()
        host.start()
        seconds = time.monotonic() - start
        assert host.rows("SELECT count(*) FROM containers") == [[rows]]
        return f"{rows:,} rows, {megabytes:,.0f} MB: served after {seconds:.1f} s"


if __name__ == "__main__":
    for argument in sys.argv[1:] or ["100000"]:
        for _ in range(ROUNDS):
            print(measure(int(argument)), flush=True)

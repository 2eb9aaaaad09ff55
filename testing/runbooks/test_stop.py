"""A node that stops passes its writes to a peer, or reports that it cannot."""

from harness.cluster import Cluster
from harness.wan import Wan

ROWS = 20_000
COUNT = "SELECT count(*) FROM items"
IMPORT = f"INSERT INTO items SELECT value, 'imported' FROM generate_series(1, {ROWS})"


def test_stop_waits_for_a_peer_and_reports_writes_that_no_peer_has(
    cluster: Cluster, wan: Wan
) -> None:
    a, b, c = cluster.create("a", "b", "c", prepare=wan.attach)

    wan.cut_off = "c"
    c.execute("INSERT INTO items VALUES (0, 'offline')")
    assert "no other node has confirmed" in c.run_rejected("node", "leave")
    assert "stopping with writes that no peer has confirmed" in c.log.read_text()

    b.execute(IMPORT)
    b.stop()
    assert a.column(COUNT) == [ROWS]

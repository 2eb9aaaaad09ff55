"""The test of `.ci/run quick`: the built distribution forms a cluster and survives faults."""

from harness.cluster import Cluster
from harness.waiting import await_equal
from harness.wan import Wan

NAMES = "SELECT name FROM items ORDER BY id"


def test_cluster_converges_after_a_partition_and_a_crash(cluster: Cluster, wan: Wan) -> None:
    a, b, c = cluster.create("a", "b", "c", prepare=wan.attach)

    wan.cut_off = "c"
    a.execute("INSERT INTO items VALUES (1, 'majority')")
    c.execute("INSERT INTO items VALUES (2, 'minority')")
    await_equal(lambda: [host.health()["members"] for host in (a, b, c)], [1, 1, 0])
    await_equal(lambda: b.column(NAMES), ["majority"])
    assert c.column(NAMES) == ["minority"]

    wan.cut_off = None
    cluster.await_column(NAMES, ["majority", "minority"])

    b.kill()
    c.run("exec", "DELETE FROM items WHERE id = 1")
    cluster.start(b)
    cluster.await_column(NAMES, ["minority"])
    await_equal(b.rendered.read_text, "minority ")

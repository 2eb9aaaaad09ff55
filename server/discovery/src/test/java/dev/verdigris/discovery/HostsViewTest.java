package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.live.LiveInfo;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.live.Start;
import dev.verdigris.live.Subscription;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Reads `verdigris_hosts` on real nodes. They share this machine, whose kernel answers for a killed node.
@Execution(ExecutionMode.CONCURRENT)
class HostsViewTest {
  private static final String STATES =
      "SELECT name || ' ' || state || ' ' || routable FROM verdigris_hosts ORDER BY name";

  @TempDir private Path directory;
  private TestNodes nodes;

  @BeforeEach
  void createNodes() {
    nodes = new TestNodes(directory);
  }

  @AfterEach
  void stopNodes() throws IOException {
    nodes.close();
  }

  private static void expect(TestNode node, String query, String... rows) {
    eventually(() -> assertThat(node.query(query)).containsExactly(rows));
  }

  @Test
  void viewDescribesThisHostAndCannotBeChanged() throws Exception {
    TestNode a = nodes.add("a");
    a.meta = Map.of("rack", "r'1");
    a.address = "192.0.2.1";
    a.start();

    expect(
        a,
        "SELECT concat_ws(' ', name, actor_id, address, state, changed_at > 0, tier, meta ->>"
            + " 'rack', routable, last_known, is_self) FROM verdigris_hosts",
        "a " + a.context().actor().toUuidString() + " 192.0.2.1 alive 1 0 r'1 1 0 1");
    assertThatThrownBy(() -> a.execute("DELETE FROM verdigris_hosts")).hasMessageContaining("view");
    assertThatThrownBy(() -> a.execute("DELETE FROM __vg_host_records"))
        .hasMessageContaining("not authorized");
  }

  @Test
  void joinWithTheViewIsEvaluatedIncrementally() throws Exception {
    TestNode a = nodes.add("a").start();
    a.execute("CREATE TABLE machines (id TEXT NOT NULL PRIMARY KEY, host TEXT, boot_id TEXT)");
    a.execute("CREATE INDEX machines_host ON machines (host)");
    a.execute("INSERT INTO machines (id, host) VALUES ('m1', 'a'), ('m2', 'b')");
    expect(a, STATES, "a alive 1");
    LiveQueries live = a.context().liveQueries();
    String routes =
        "SELECT m.id, h.* FROM machines m JOIN verdigris_hosts h ON h.name = m.host"
            + " AND coalesce(h.boot_id = m.boot_id, true) WHERE h.routable";

    Subscription subscription = live.subscribe(routes, Statement::expandedSql, new Start.Changes());
    try (var _ = subscription.events()) {
      assertThat(live.info(subscription.id()))
          .extracting(LiveInfo::strategy, LiveInfo::rows)
          .containsExactly(LiveInfo.Strategy.KEYED, 1L);
      a.registry().setNodeMaintenance(true, "");
      eventually(
          () -> assertThat(live.info(subscription.id())).extracting(LiveInfo::rows).isEqualTo(0L));
    }
  }

  @Test
  void upgradeContinuesFromTheRowsOfThePreviousReleaseAndKeepsThemCurrent() throws Exception {
    TestNode a = nodes.add("a").start();
    expect(a, "SELECT name || ' ' || state FROM __vg_hosts", "a alive");
    Path database = a.context().settings().storage().database();
    a.stop();
    try (var file = Connection.open(database, OpenMode.READ_WRITE_CREATE)) {
      file.exec(
          """
          INSERT INTO __vg_hosts VALUES ('old', NULL, '', 'removed', 7, 6, '{}', 0, 0, 0);
          DROP VIEW verdigris_hosts;
          CREATE VIEW verdigris_hosts AS /* built-in */ SELECT name FROM __vg_hosts\
          """);
    }

    a.start();

    expect(a, STATES, "a alive 1", "old removed 0");
  }

  @Test
  void nodeStartsAlthoughAUsersTableHasTheNameOfTheView() throws Exception {
    TestNode a = nodes.add("a").start();
    a.context().store().defineBuiltInView("verdigris_hosts", null);
    a.execute("CREATE TABLE verdigris_hosts (mine TEXT NOT NULL PRIMARY KEY)");
    a.execute("INSERT INTO verdigris_hosts VALUES ('kept')");

    a.stop();
    a.start();

    assertThat(a.query("SELECT mine FROM verdigris_hosts")).containsExactly("kept");
  }

  @Test
  @Tag("long")
  void hostIsRoutableWithoutItsAgentButNotInMaintenanceOrAfterItsRemoval() throws Exception {
    TestNode a = nodes.add("a").start();
    TestNode b = nodes.add("b").start();
    expect(a, STATES, "a alive 1", "b alive 1");

    b.registry().setNodeMaintenance(true, "");
    expect(a, STATES, "a alive 1", "b maintenance 0");
    b.registry().setNodeMaintenance(false, "");
    expect(a, STATES, "a alive 1", "b alive 1");
    expect(a, "SELECT count(*) FROM discovery_checks", "0");

    var actor = b.context().actor();
    b.kill();
    expect(a, STATES, "a alive 1", "b unsupervised 1");

    a.context().removeMember(actor);
    a.registry().deregisterNode("b");
    expect(a, STATES, "a alive 1", "b removed 0");

    a.stop();
    a.start();
    expect(a, STATES, "a alive 1", "b removed 0");
    TestNode late = nodes.add("c").start();
    expect(late, STATES, "a alive 1", "b removed 0", "c alive 1");
  }

  @Test
  @Tag("long")
  void hostLeavesWithItsAgentIfNothingIsKeptUnsupervised() throws Exception {
    TestNode a = nodes.add("a");
    a.unsupervisedMax = Duration.ZERO;
    a.start();
    TestNode b = nodes.add("b").start();
    expect(a, STATES, "a alive 1", "b alive 1");

    b.kill();

    expect(a, STATES, "a alive 1", "b down 0");
  }

  @Test
  @Tag("long")
  void nodesWithoutDiscoveryKeepAHostWhoseAgentIsDown() throws Exception {
    TestNode a = nodes.add("a");
    TestNode b = nodes.add("b");
    TestNode c = nodes.add("c");
    for (TestNode each : new TestNode[] {a, b, c}) {
      each.isEnabled = false;
      each.start();
    }
    String others =
        "SELECT state || ' ' || routable || ' ' || last_known FROM verdigris_hosts WHERE NOT"
            + " is_self";
    expect(a, others, "alive 1 0", "alive 1 0");
    expect(
        a,
        "SELECT name FROM verdigris_hosts WHERE actor_id = '%s'"
            .formatted(b.context().actor().toUuidString()),
        b.query("SELECT name FROM verdigris_hosts WHERE is_self").getFirst());

    c.kill();
    expect(a, others + " ORDER BY 1", "alive 1 0", "unsupervised 1 0");
    b.stop();
    expect(a, others, "unsupervised 1 0", "unsupervised 1 0");
    a.stop();
    a.start();
    expect(a, others, "unsupervised 1 0", "unsupervised 1 0");

    b.start();
    c.port.isCutOff = false;
    c.start();
    expect(a, others, "alive 1 0", "alive 1 0");
  }
}

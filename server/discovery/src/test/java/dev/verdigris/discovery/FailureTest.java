package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.live.EventStream;
import dev.verdigris.live.Start;
import dev.verdigris.node.settings.ReloadableSettings;
import dev.verdigris.sqlite.Statement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests what the catalog shows when nodes die, return, or are partitioned.
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
class FailureTest {
  private static final String STATUSES = "SELECT status FROM discovery_instances ORDER BY node";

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

  @Test
  void killedNodeTurnsCriticalWithoutAWriteAndReturnsAfterRestart() throws Exception {
    TestNode a = nodes.add("a").start();
    TestNode b = nodes.add("b").start();
    b.register("{'name':'web','port':80}");
    a.expect("web", "b/web=passing");
    long versions = a.versions();
    long index = a.catalog().service("web").index();
    var events = new StringBuilder();
    try (EventStream live =
        a.context()
            .liveQueries()
            .subscribe(STATUSES, Statement::expandedSql, new Start.Rows(false))
            .events()) {
      eventually(() -> assertThat(read(live, events)).contains("passing"));

      b.kill();

      a.expect("web", "b/web=critical");
      eventually(() -> assertThat(read(live, events)).contains("critical"));
    }
    assertThat(a.catalog().service("web").available(null, false)).isEmpty();
    assertThat(a.catalog().service("web").index()).isGreaterThan(index);
    assertThat(a.versions()).isEqualTo(versions);

    b.start();

    a.expect("web", "b/web=passing");
    eventually(() -> assertThat(a.query(STATUSES)).containsExactly("passing"));
    eventually(() -> assertThat(a.catalog().roundTripNanos("b")).isBetween(1L, 10_000_000_000L));
  }

  private static String read(EventStream stream, StringBuilder events) {
    for (byte[] lines = stream.next(() -> {}); lines != null; lines = stream.next(() -> {})) {
      events.append(new String(lines, StandardCharsets.UTF_8));
    }
    return events.toString();
  }

  @Test
  void minorityKeepsLastKnownInstancesOnlyOfEmptyServicesAndRewritesItsRowsAfterHealing()
      throws Exception {
    TestNode a = nodes.add("a").start();
    TestNode b = nodes.add("b").start();
    TestNode c = nodes.add("c").start();
    for (TestNode each : List.of(a, b, c)) {
      each.register("{'name':'web'}");
    }
    a.register("{'name':'api'}");
    c.expect("api", "a/api=passing");
    for (TestNode each : List.of(a, b, c)) {
      each.expect("web", "a/web=passing", "b/web=passing", "c/web=passing");
      each.removeAfter = Duration.ofMillis(each == c ? 5000 : 1);
    }

    var seenByA = new CopyOnWriteArrayList<String>();
    a.catalog().watch(new Topic.OfService("web"), () -> seenByA.addAll(a.instances("web")));

    c.port.isCutOff = true;

    a.expect("web", "a/web=passing", "b/web=passing", "c/web=critical");
    eventually(() -> assertThat(c.registry().membership().isIsolated()).isTrue());
    eventually(() ->
        assertThat(requireNonNull(c.catalog().node("a")).liveness())
            .isEqualTo(NodeLiveness.UNREACHABLE));
    c.expect("web", "a/web=critical", "b/web=critical", "c/web=passing");
    assertThat(c.instances("api")).containsExactly("a/api=passing");
    c.registry().setServiceMaintenance("web", true, "");
    assertThat(c.instances("web"))
        .containsExactly("a/web=passing", "b/web=passing", "c/web=critical");
    c.registry().setServiceMaintenance("web", false, "");
    assertThat(c.instances("web"))
        .containsExactly("a/web=critical", "b/web=critical", "c/web=passing");

    a.reload();
    c.reload();
    b.expect("web", "a/web=passing", "b/web=passing");
    assertThat(b.query("SELECT name FROM discovery_nodes")).containsExactly("a", "b");
    c.register("{'name':'db'}");

    c.port.isCutOff = false;
    c.context().reconfigure(ReloadableSettings.BOOTSTRAP, c.context().settings());

    for (TestNode each : List.of(a, b, c)) {
      each.expect("web", "a/web=passing", "b/web=passing", "c/web=passing");
      each.expect("db", "c/db=passing");
    }
    eventually(() -> assertThat(c.registry().membership().isIsolated()).isFalse());
    assertThat(seenByA)
        .contains("c/web=critical")
        .doesNotContain("a/web=critical", "b/web=critical");
  }
}

package dev.verdigris.templates.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.client.RowSink;
import dev.verdigris.client.Statement;
import dev.verdigris.component.ClientObserver;
import dev.verdigris.node.runtime.NodeHooks;
import dev.verdigris.node.runtime.NodeSupervisor;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.templates.QueryException;
import dev.verdigris.templates.QuerySource;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class InProcessQuerySourceTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private NodeSupervisor node;
  private QuerySource source;

  @BeforeEach
  void start() throws Exception {
    Path schema =
        Files.writeString(
            directory.resolve("t.sql"),
            "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, x REAL);");
    node =
        NodeSupervisor.start(
            new NodeSettings(
                StorageSettings.of(directory.resolve("state.db")),
                SchemaSettings.of(List.of(schema)),
                GossipSettings.of(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), List.of(), null),
                ReaperConfig.OFF),
            NodeHooks.NONE);
    source =
        new InProcessQuerySource(
            node.current().store(), node.current().liveQueries(), ClientObserver.NONE);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private List<@Nullable Object> query(String sql, @Nullable Object... parameters) {
    var cells = new ArrayList<@Nullable Object>();
    source.query(
        Statement.of(sql, parameters),
        new RowSink() {
          @Override
          public void columns(List<String> names) {}

          @Override
          public void row(List<@Nullable Object> values) {
            cells.addAll(values);
          }
        });
    return cells;
  }

  private void assertFails(boolean invalidQuery, String message, String sql) {
    assertThatThrownBy(() -> query(sql))
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            QueryException.class,
            failure -> assertThat(failure.isInvalidQuery()).isEqualTo(invalidQuery));
  }

  @Test
  void valuesEqualThoseOfTheHttpApi() {
    assertThat(
            query("SELECT ?, ?, ?, ?, '', ?, ?, 9e999", true, 7L, 0.5, "é", new byte[] {1}, null))
        .containsExactly(1L, 7L, 0.5, "é", "", new byte[] {1}, null, null);
  }

  @Test
  void onlyErrorsInTheSqlCountAsInvalidQueries() {
    assertFails(true, "no such table: absent", "SELECT * FROM absent");
    assertFails(true, "", "INSERT INTO t VALUES (1, 1)");
    assertFails(false, "Wrong number of parameters", "SELECT ?");
    assertFails(false, "not UTF-8", "SELECT CAST(x'ff' AS TEXT)");
    assertThat(query("SELECT count(*) FROM t")).containsExactly(0L);
  }

  @Test
  void watchReportsAChangeThatMatchesAnExactRealAndEndsWhenClosed() throws InterruptedException {
    var changes = new AtomicInteger();
    Thread listener;
    try (QuerySource.Watch watch =
        source.watch(Statement.of("SELECT id FROM t WHERE x = ?", 0.1 + 0.2))) {
      listener = Thread.ofVirtual().start(() -> watch.listen(changes::incrementAndGet));
      node.current()
          .store()
          .transact(
              Deadline.NONE, session -> session.execute("INSERT INTO t VALUES (1, 0.1 + 0.2)"));
      await().atMost(SOON).until(() -> changes.get() == 1);
    }
    assertThat(listener.join(SOON)).isTrue();
  }

  @Test
  void watchFailsWhenTheNodeStops() {
    QuerySource.Watch watch = source.watch(Statement.of("SELECT id FROM t"));
    node.close();
    assertThatThrownBy(() -> watch.listen(() -> {})).isInstanceOf(QueryException.class);
  }

  @Test
  void nonDeterministicQueryCannotBeWatched() {
    assertThatThrownBy(() -> source.watch(Statement.of("SELECT random() FROM t")))
        .isInstanceOfSatisfying(
            QueryException.class, failure -> assertThat(failure.isInvalidQuery()).isTrue());
  }
}

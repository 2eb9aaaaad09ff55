package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Changeset;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ClientReader;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.RemoteResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.SqlNames;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.StoreListener;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Protected records replicate, and no client SQL reaches them.
final class ProtectedRecordsTest {
  private static final String SECRET = "the-secret-hash";

  @TempDir Path directory;
  private final List<Changeset> written = new ArrayList<>();
  private Store store;

  @BeforeEach
  void openStore() {
    store = open(1);
    store.protectedRecords().update("users", records -> records.put("app", SECRET));
  }

  @AfterEach
  void closeStore() {
    store.close();
  }

  private Store open(int actor) {
    return Store.open(
        StoreConfig.of(ReplicaConfig.file(directory.resolve(actor + ".db"), new ActorId(0, actor))),
        new HybridClock(() -> 1_000_000_000L),
        new StoreListener() {
          @Override
          public void committed(Commit commit) {
            written.add(Objects.requireNonNull(commit.changes()));
          }

          @Override
          public boolean wantsChanges() {
            return true;
          }

          @Override
          public void stopped(Throwable cause) {}
        });
  }

  private void replicateTo(Store peer) {
    var merged = new CompletableFuture<RemoteResult>();
    peer.apply(List.copyOf(written), merged::complete);
    assertThat(merged.join()).isNotNull();
  }

  @Test
  void changesReachPeerAndNotifyItsListener() {
    try (Store peer = open(2)) {
      var changes = new AtomicInteger();
      peer.protectedRecords().onChange(changes::incrementAndGet);
      assertThat(peer.protectedRecords().read("users")).isEmpty();

      replicateTo(peer);
      assertThat(peer.protectedRecords().read("users")).isEqualTo(Map.of("app", SECRET));
      assertThat(peer.protectedRecords().read("other")).isEmpty();
      assertThat(dumpAsClient(peer)).doesNotContain(SECRET);

      changes.set(0);
      store.protectedRecords().update("users", records -> records.remove("app"));
      replicateTo(peer);
      assertThat(peer.protectedRecords().read("users")).isEmpty();
      assertThat(changes).hasPositiveValue();
    }
  }

  @Test
  void noReadableTableOrViewContainsValue() {
    store.transact(Deadline.NONE, session -> session.execute("ANALYZE"));
    assertThat(dumpAsClient(store)).contains("crsql_changes").doesNotContain(SECRET);
  }

  @Test
  void clientSqlIsDeniedOnEveryRoute() {
    store.transact(
        Deadline.NONE,
        session ->
            session.execute(
                "CREATE TABLE copy(space TEXT NOT NULL, name TEXT NOT NULL, value TEXT,"
                    + " PRIMARY KEY (space, name)) WITHOUT ROWID"));
    for (String sql :
        List.of(
            "SELECT * FROM __vg_protected",
            "SELECT * FROM main.'__VG_Protected'",
            "SELECT * FROM __vg_protected__vg_clock",
            "SELECT changes FROM __vg_buffer",
            "SELECT value FROM copy RIGHT JOIN __vg_protected USING (value)",
            "INSERT INTO copy SELECT * FROM __vg_protected",
            "WITH a__vg_b AS (SELECT * FROM __vg_protected) SELECT * FROM a__vg_b",
            "DELETE FROM __vg_protected",
            "INSERT INTO __vg_protected VALUES ('users', 'other', 'x')",
            "DROP TABLE __vg_protected",
            "CREATE VIEW v AS SELECT * FROM __vg_protected",
            "CREATE TRIGGER g AFTER INSERT ON copy BEGIN DELETE FROM __vg_protected; END",
            "CREATE VIRTUAL TABLE f USING fts5(value, content='__vg_protected')",
            "CREATE TABLE c(a, b, FOREIGN KEY (a, b) REFERENCES __vg_protected)",
            "ATTACH '" + directory.resolve("1.db") + "' AS other",
            "PRAGMA writable_schema = ON")) {
      assertDenied(sql, () -> store.transact(Deadline.NONE, session -> session.execute(sql)));
      assertDenied(
          sql, () -> store.transact(Deadline.NONE, session -> session.prepare(sql) != null));
      assertDenied(sql, () -> store.query(Deadline.NONE, session -> session.prepare(sql)));
      try (ClientReader reader = store.openClientReader("test", () -> false)) {
        assertDenied(sql, () -> reader.prepare(sql));
      }
    }
  }

  @Test
  void viewThatPredatesTheProtectionIsDenied() {
    store.prepareWriter(writer -> writer.exec("CREATE VIEW v AS SELECT * FROM __vg_protected"));
    assertDenied("v", () -> store.query(Deadline.NONE, each -> each.prepare("SELECT * FROM v")));
  }

  private static void assertDenied(String sql, Runnable attempt) {
    assertThatThrownBy(attempt::run, "%s", sql)
        .isInstanceOfSatisfying(
            SqliteException.class, failure -> assertThat(failure.isDenied()).as(sql).isTrue());
  }

  /// Returns the text of every table and view that a client can read.
  private static String dumpAsClient(Store store) {
    return store.query(
        Deadline.NONE,
        session -> {
          var dump = new StringBuilder();
          for (String name :
              values(session, "SELECT name FROM sqlite_schema WHERE type IN ('table', 'view')")) {
            try {
              dump.append(values(session, "SELECT * FROM " + SqlNames.quoted(name))).append(name);
            } catch (SqliteException failure) {
              assertThat(failure.isDenied()).as(name).isTrue();
            }
          }
          return dump.toString();
        });
  }

  private static List<String> values(QuerySession session, String sql) {
    var values = new ArrayList<String>();
    try (Statement rows = session.prepare(sql)) {
      while (rows.step()) {
        for (int i = 0; i < rows.columnCount(); i++) {
          values.add(String.valueOf(rows.columnText(i)));
        }
      }
    }
    return values;
  }
}

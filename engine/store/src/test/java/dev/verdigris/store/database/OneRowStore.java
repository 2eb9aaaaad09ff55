package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.Health;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.StoreListener;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// A store with one table that initially has one row, for tests of disk failures.
final class OneRowStore implements AutoCloseable {
  final Path file;
  final Store store;
  private final List<DbVersion> committed = Collections.synchronizedList(new ArrayList<>());
  private final List<Throwable> stopped = Collections.synchronizedList(new ArrayList<>());

  /// @param directory where to create the database
  OneRowStore(Path directory) {
    file = directory.resolve("state.db");
    store =
        Store.open(
            StoreConfig.of(ReplicaConfig.file(file, new ActorId(0, 1))),
            new HybridClock(() -> 1_000_000_000L),
            new StoreListener() {
              @Override
              public void committed(Commit commit) {
                committed.add(commit.version());
              }

              @Override
              public void stopped(Throwable cause) {
                stopped.add(cause);
              }
            });
    store.applySchema(Deadline.NONE, List.of("CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a)"));
    write(1, 10);
  }

  DbVersion write(long id, long bytes) {
    LocalResult<Long> result =
        store.transact(
            Deadline.NONE,
            session ->
                session.execute("INSERT INTO t VALUES (" + id + ", randomblob(" + bytes + "))"));
    return Objects.requireNonNull(result.commit()).version();
  }

  long rows() {
    return store.query(
        Deadline.NONE,
        session -> {
          try (Statement row = session.prepare("SELECT count(*) FROM t")) {
            row.step();
            return row.columnLong(0);
          }
        });
  }

  /// Runs a pragma on the write connection, which clients cannot do.
  void runPragma(String pragma) {
    store.onWriter(replica -> {
      replica.connection().exec(pragma);
      return true;
    });
  }

  /// Asserts that writing another row fails, makes the node unhealthy and changes nothing.
  void assertFails(int code, long bytes) {
    assertThatThrownBy(() -> write(2, bytes))
        .isInstanceOfSatisfying(
            SqliteException.class, failure -> assertThat(failure.code()).isEqualTo(code));
    awaitUnhealthy("commits");
    assertThat(rows()).as("existing rows remain readable").isEqualTo(1);
    assertThat(committed).as("the failed write is not published").hasSize(1);
  }

  /// @param operation the kind of write that fails
  void awaitUnhealthy(String operation) {
    Eventually.await()
        .untilAsserted(() ->
            assertThat(store.health())
                .isInstanceOfSatisfying(
                    Health.Unhealthy.class,
                    unhealthy ->
                        assertThat(unhealthy.reason())
                            .startsWith("disk writes are failing for " + operation + ": ")));
  }

  /// Asserts that the node recovers automatically and continues after the last acknowledged
  /// version.
  void assertRecovers(long bytes) {
    awaitHealthy();
    assertThat(write(2, bytes)).isEqualTo(new DbVersion(2));
    assertThat(rows()).isEqualTo(2);
  }

  void awaitHealthy() {
    Eventually.await().until(() -> store.health() instanceof Health.Healthy);
  }

  /// Asserts that the writer has not stopped and that the database passes the integrity check.
  void assertConsistent() {
    assertThat(stopped).isEmpty();
    assertThat(DatabaseCheck.run(file, CheckProgress.NONE).findings()).isEmpty();
  }

  @Override
  public void close() {
    store.close();
  }
}

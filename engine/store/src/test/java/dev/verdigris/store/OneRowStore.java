package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.crr.check.CheckProgress;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.time.HybridClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// A store with a table of one row, to see what becomes of it when its disk fails.
final class OneRowStore implements AutoCloseable {
  final Path file;
  final Store store;
  private final List<DbVersion> committed = Collections.synchronizedList(new ArrayList<>());
  private final List<Throwable> stopped = Collections.synchronizedList(new ArrayList<>());

  /// @param folder for the database
  OneRowStore(Path folder) {
    file = folder.resolve("state.db");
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

  /// Settings of the writer's connection, which no client can reach.
  void set(String pragma) {
    store.onWriter(
        replica -> {
          replica.connection().exec(pragma);
          return true;
        });
  }

  /// Another row cannot be written, which makes the node unwell and changes nothing.
  void assertFails(int code, long bytes) {
    assertThatThrownBy(() -> write(2, bytes))
        .isInstanceOfSatisfying(
            SqliteException.class, failure -> assertThat(failure.code()).isEqualTo(code));
    awaitUnwell("commits");
    assertThat(rows()).as("what is there can be read").isEqualTo(1);
    assertThat(committed).as("what failed is not told to anyone").hasSize(1);
  }

  /// @param what the disk does not take
  void awaitUnwell(String what) {
    Patience.await()
        .untilAsserted(
            () ->
                assertThat(store.health())
                    .isInstanceOfSatisfying(
                        Health.Unwell.class,
                        unwell ->
                            assertThat(unwell.reason())
                                .startsWith("the disk does not take " + what + ": ")));
  }

  /// The node goes on by itself, with the version after the last that was acknowledged.
  void assertRecovers(long bytes) {
    awaitWell();
    assertThat(write(2, bytes)).isEqualTo(new DbVersion(2));
    assertThat(rows()).isEqualTo(2);
  }

  void awaitWell() {
    Patience.await().until(() -> store.health() instanceof Health.Well);
  }

  /// Nothing has ended the writer, and clocks, log, book and rows agree.
  void assertSound() {
    assertThat(stopped).isEmpty();
    assertThat(DatabaseCheck.run(file, CheckProgress.NONE).findings()).isEmpty();
  }

  @Override
  public void close() {
    store.close();
  }
}

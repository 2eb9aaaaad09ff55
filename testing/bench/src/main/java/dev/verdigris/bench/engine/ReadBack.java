package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.InvariantViolationError;
import org.jspecify.annotations.Nullable;

/// Measures reading local versions back, as a node does after each commit and when serving a sync.
final class ReadBack implements Benchmark {
  private static final int VERSIONS = 50_000;
  private static final int CHANGES = 99_999;
  private static final int CELLS_PER_ROW = 3;
  private static final int READS = 10;

  private final boolean small;
  private final Goal goal;

  /// Creates the benchmark.
  ///
  /// @param small whether to read many versions of two changes instead of one large version
  ///     repeatedly
  ReadBack(boolean small, Goal goal) {
    this.small = small;
    this.goal = goal;
  }

  @Override
  public String name() {
    return small ? "read-small" : "read-big";
  }

  @Override
  public String description() {
    return small
        ? "read back local versions of 2 changes, one by one"
        : "read back a local version of 100 k changes";
  }

  @Override
  public Table table() {
    return Table.CORROSION;
  }

  @Override
  public Goal goal() {
    return goal;
  }

  @Override
  public String unit() {
    return small ? "versions" : "changes";
  }

  @Override
  public long operations(Scale scale) {
    return small ? scale.of(VERSIONS) : (long) READS * CELLS_PER_ROW * rows(scale);
  }

  private static int rows(Scale scale) {
    return scale.of(CHANGES / CELLS_PER_ROW);
  }

  @Override
  public @Nullable Trial plain(DatabaseFactory databases) {
    return null;
  }

  @Override
  public Trial replicated(DatabaseFactory databases) {
    ReplicaDatabase database =
        ReplicaDatabase.open(
            databases.copy(
                name(),
                path -> {
                  try (ReplicaDatabase created = ReplicaDatabase.open(path)) {
                    created.applySchema(table().ddl());
                    if (small) {
                      writeSmall(created, databases.scale());
                    } else {
                      Rows.load(created, Table.NAME, rows(databases.scale()));
                    }
                    created.checkpoint();
                  }
                }));
    return Trial.timed(database, () -> read(database, databases.scale()));
  }

  /// Writes versions that each update two cells of one row.
  private static void writeSmall(ReplicaDatabase database, Scale scale) {
    Rows.load(database, Table.NAME, scale.of(VERSIONS));
    for (int id = 1; id <= scale.of(VERSIONS); id++) {
      int row = id;
      database.transact(
          session -> {
            try (var update =
                session.prepare(
                    "UPDATE "
                        + Table.NAME
                        + " SET value = 'updated_' || ?1, counter = ?1 WHERE id = ?1")) {
              update.bindLong(1, row).run();
            }
          });
    }
  }

  private void read(ReplicaDatabase database, Scale scale) {
    var changes = new long[1];
    if (small) {
      for (int i = 0; i < scale.of(VERSIONS); i++) {
        read(database, new DbVersion(2L + i), changes);
      }
      InvariantViolationError.check(
          changes[0] == 2L * scale.of(VERSIONS), "all changes must be read back");
    } else {
      for (int i = 0; i < READS; i++) {
        read(database, new DbVersion(1), changes);
      }
      InvariantViolationError.check(
          changes[0] == operations(scale), "all changes must be read back");
    }
  }

  private static void read(ReplicaDatabase database, DbVersion version, long[] changes) {
    database
        .replica()
        .readVersion(
            version,
            changeset -> {
              if (changeset instanceof Changeset.Full full) {
                changes[0] += full.changes().size();
              }
            });
  }
}

package dev.verdigris.bench.torture;

import dev.verdigris.crr.types.CheckProgress;
import dev.verdigris.crr.types.CheckReport;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Commit;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.database.DatabaseCheck;
import dev.verdigris.store.database.Replica;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the invariants of a database whose process was killed and describes each violation.
final class CrashRecoveryCheck {
  private final Path directory;
  private final Path file;
  private final AcknowledgedWrites acknowledged;
  private final List<String> violations = new ArrayList<>();

  private CrashRecoveryCheck(Path directory, AcknowledgedWrites acknowledged) {
    this.directory = directory;
    this.file = directory.resolve(TortureSchema.FILE);
    this.acknowledged = acknowledged;
  }

  /// Runs the checks.
  ///
  /// @param withSyncCheck whether to also check that a new replica synced from this one has the
  ///     same content
  /// @return the violations, or an empty list
  static List<String> check(
      Path directory, AcknowledgedWrites acknowledged, boolean withSyncCheck) {
    var check = new CrashRecoveryCheck(directory, acknowledged);
    check.run(withSyncCheck);
    return check.violations;
  }

  private void run(boolean withSyncCheck) {
    try (Replica replica = Replica.open(TortureSchema.replica(directory), TortureSchema.clock())) {
      checkVersions(replica.versionVector());
      if (withSyncCheck) {
        checkSyncToNewReplica(replica);
      }
    }
    CheckReport report = DatabaseCheck.run(file, CheckProgress.NONE);
    report.findings().forEach(finding -> violations.add("check: " + finding));
    try (Connection connection = Connection.open(file, OpenMode.READ_ONLY)) {
      if (hasTables(connection)) {
        checkLedger(connection);
        checkRemoteVersions(connection);
        checkColumns(connection);
      } else if (!acknowledged.localTransactions().isEmpty()) {
        violations.add("the tables are gone");
      }
    }
  }

  private static boolean hasTables(Connection connection) {
    try (Statement row = connection.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'ledger'")) {
      return row.step();
    }
  }

  private void checkVersions(Map<ActorId, ActorVersions> versionsByActor) {
    long head =
        versionsByActor.getOrDefault(TortureSchema.LOCAL_ACTOR, ActorVersions.EMPTY).head().value();
    if (head < acknowledged.lastVersion()) {
      violations.add(
          "local version "
              + acknowledged.lastVersion()
              + " was acknowledged, the head"
              + " is "
              + head);
    }
    acknowledged
        .merged()
        .forEach((round, versions) -> {
          RangeSet applied =
              versionsByActor
                  .getOrDefault(TortureSchema.peer(round), ActorVersions.EMPTY)
                  .completeVersions();
          RangeSet missing = versions.minus(applied);
          if (!missing.isEmpty()) {
            violations.add("merged versions are missing from round " + round + ": " + missing);
          }
        });
  }

  /// Checks that every acknowledged transaction is present and that every present transaction is
  /// complete.
  private void checkLedger(Connection connection) {
    var present = new HashSet<String>();
    rows(
        connection,
        "SELECT id, parts, (SELECT count(*) FROM part p WHERE p.id = l.id) " + "FROM ledger l",
        row -> {
          present.add(String.valueOf(row.columnText(0)));
          if (row.columnLong(1) != row.columnLong(2)) {
            violations.add(
                "transaction "
                    + row.columnText(0)
                    + " has "
                    + row.columnLong(2)
                    + " rows of "
                    + row.columnLong(1));
          }
        });
    rows(
        connection,
        "SELECT DISTINCT id FROM part WHERE id NOT IN (SELECT id FROM ledger)",
        row -> violations.add("rows without their transaction: " + row.columnText(0)));
    Set<String> lost = new HashSet<>(acknowledged.localTransactions());
    lost.removeAll(present);
    lost.forEach(id -> violations.add("acknowledged and lost: " + id));
  }

  /// Checks that remote versions were applied atomically and that acknowledged ones have their
  /// rows.
  private void checkRemoteVersions(Connection connection) {
    var seen = new HashSet<String>();
    rows(
        connection,
        "SELECT id, count(*) FROM remote GROUP BY id",
        row -> {
          seen.add(String.valueOf(row.columnText(0)));
          if (row.columnLong(1) != TortureSchema.REMOTE_ROWS) {
            violations.add("version " + row.columnText(0) + " has " + row.columnLong(1) + " rows");
          }
        });
    acknowledged
        .merged()
        .forEach((round, versions) -> {
          for (RangeSet.Range range : versions.ranges()) {
            for (long version = range.first(); version <= range.last(); version++) {
              if (!seen.contains(TortureSchema.remoteId(round, version))) {
                violations.add("applied version has no rows: " + round + "-" + version);
              }
            }
          }
        });
  }

  private void checkColumns(Connection connection) {
    rows(
        connection,
        "SELECT count(*) - 1 FROM pragma_table_info('hot')",
        row -> {
          if (row.columnLong(0) < acknowledged.columns()) {
            violations.add(
                "the schema had " + acknowledged.columns() + " columns, now " + row.columnLong(0));
          }
        });
  }

  private interface RowVisitor {
    void visit(Statement row);
  }

  private static void rows(Connection connection, String sql, RowVisitor visitor) {
    try (Statement row = connection.prepare(sql)) {
      while (row.step()) {
        visitor.visit(row);
      }
    }
  }

  /// Checks that a new replica synced from this one has the same rows and clocks, and that the next
  /// local commit gets the next version.
  private void checkSyncToNewReplica(Replica replica) {
    ReplicaConfig memory = ReplicaConfig.memory(new ActorId(0, 99));
    try (Replica newReplica = Replica.open(memory, TortureSchema.clock())) {
      newReplica.applySchema(TortureSchema.schema(TortureSchema.HOT_COLUMNS_MAX));
      replica
          .versionVector()
          .forEach((actor, actorVersions) -> {
            var changesets = new ArrayList<Changeset>();
            replica.read(
                new Need.Whole(
                    actor, new VersionRange(DbVersion.ZERO.next(), actorVersions.head())),
                changesets::add);
            newReplica.apply(changesets);
          });
      replica.applySchema(TortureSchema.schema(TortureSchema.HOT_COLUMNS_MAX));
      if (!newReplica.digest().equals(replica.digest())) {
        violations.add(
            "a synced replica has a different digest: "
                + newReplica.digest()
                + " instead of "
                + replica.digest());
      }
    }
    long head =
        replica
            .versionVector()
            .getOrDefault(TortureSchema.LOCAL_ACTOR, ActorVersions.EMPTY)
            .head()
            .value();
    Commit commit =
        replica
            .transact(
                session -> session.execute("INSERT INTO ledger VALUES ('after " + head + "', 0)"))
            .commit();
    if (commit == null || commit.version().value() != head + 1) {
      violations.add("the version after " + head + " is " + commit);
    }
  }
}

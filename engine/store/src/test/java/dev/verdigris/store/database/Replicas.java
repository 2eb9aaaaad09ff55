package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.types.CheckProgress;
import java.util.List;

/// Writes to and cleans up the replicas of a test.
final class Replicas {
  private Replicas() {}

  /// Runs the statements in one transaction.
  static void write(Replica replica, String... statements) {
    replica.transact(session -> {
      List.of(statements).forEach(session::execute);
      return true;
    });
  }

  /// Asserts that the rows, clocks, version log and version vector of each replica are consistent,
  /// and closes it.
  static void checkAndClose(List<Replica> replicas) {
    for (Replica replica : replicas) {
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
      replica.close();
    }
  }

  /// Collects all tombstones, of which there must be at least one.
  static void collectTombstones(Replica replica) {
    Reaper.Rules all = _ -> new Reaper.Rule(Long.MAX_VALUE, null);
    assertThat(replica.reap(all)).as("the first scan only stores the marks").isZero();
    assertThat(replica.reap(all)).isPositive();
  }
}

package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.check.Checker;
import dev.verdigris.crr.types.CheckProgress;
import java.util.List;

/// Cleans up the replicas of a test.
final class Replicas {
  private Replicas() {}

  /// Asserts that the rows, clocks, version log and version vector of each replica are consistent,
  /// and closes it.
  static void checkAndClose(List<Replica> replicas) {
    for (Replica replica : replicas) {
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
      replica.close();
    }
  }
}

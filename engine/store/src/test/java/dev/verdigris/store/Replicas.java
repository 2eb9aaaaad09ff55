package dev.verdigris.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.check.CheckProgress;
import dev.verdigris.crr.check.Checker;
import java.util.List;

/// How a test ends with its replicas.
final class Replicas {
  private Replicas() {}

  /// Fails if the rows, clocks, logs and book of one do not fit each other.
  static void checkAndClose(List<Replica> replicas) {
    for (Replica replica : replicas) {
      assertThat(Checker.check(replica.connection(), CheckProgress.NONE).findings()).isEmpty();
      replica.close();
    }
  }
}

package dev.verdigris.store;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// For tests that wait for what another thread does.
public final class Patience {
  private Patience() {}

  /// Waits as long as the busiest machine may need; where all is well that costs nothing.
  public static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(60));
  }
}

package dev.verdigris.store.database;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// Waits for conditions that another thread brings about.
public final class Eventually {
  private Eventually() {}

  /// Uses a timeout that is long enough for a heavily loaded machine. A passing test does not wait
  /// for it.
  public static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(60));
  }
}

package dev.verdigris.pki;

import java.time.Duration;

/// How long and how often a join token may be used.
public record TokenLimits(Duration lifetime, long uses) {
  private static final Duration LIFETIME_MAX = Duration.ofDays(365);
  private static final long USES_MAX = 10_000;

  /// @throws IllegalArgumentException if a value is out of range
  public TokenLimits {
    if (!lifetime.isPositive() || lifetime.compareTo(LIFETIME_MAX) > 0) {
      throw new IllegalArgumentException("a token's lifetime must be between 1s and 365d");
    }
    if (uses < 1 || uses > USES_MAX) {
      throw new IllegalArgumentException(
          "a token's uses must be between 1 and " + USES_MAX + ", not " + uses);
    }
  }
}

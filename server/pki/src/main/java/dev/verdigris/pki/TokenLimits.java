package dev.verdigris.pki;

import java.time.Duration;

/// How long, how often and for what a join token may be used.
///
/// @param uses a count, which only the signer that created the token can enforce, or [#UNLIMITED]
/// @param replaces whether a host may take the name of a node that is down, which revokes that node
/// @param addsSigners whether a host becomes a signer
public record TokenLimits(Duration lifetime, long uses, boolean replaces, boolean addsSigners) {
  public static final long UNLIMITED = Long.MAX_VALUE;

  /// The lifetime of a token that lasts as long as its CA.
  public static final Duration UNLIMITED_LIFETIME = Enrollment.AUTHORITY_LIFETIME;

  private static final Duration LIFETIME_MAX = Duration.ofDays(365);
  private static final long USES_MAX = 10_000;

  /// @throws IllegalArgumentException if a value is out of range
  public TokenLimits {
    if (!lifetime.equals(UNLIMITED_LIFETIME)
        && (!lifetime.isPositive() || lifetime.compareTo(LIFETIME_MAX) > 0)) {
      throw new IllegalArgumentException(
          "a token's lifetime must be between 1s and 365d, or unlimited");
    }
    if (uses != UNLIMITED && (uses < 1 || uses > USES_MAX)) {
      throw new IllegalArgumentException(
          "a token's uses must be unlimited or between 1 and " + USES_MAX + ", not " + uses);
    }
  }

  public TokenLimits(Duration lifetime, long uses) {
    this(lifetime, uses, false, false);
  }
}

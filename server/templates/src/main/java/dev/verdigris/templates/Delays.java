package dev.verdigris.templates;

import java.time.Duration;

/// How soon a file follows what it shows.
///
/// @param least how long nothing must have changed, so that changes that come together are one
/// @param greatest after which it is rendered although changes go on coming
public record Delays(Duration least, Duration greatest) {
  public static final Delays DEFAULT = new Delays(Duration.ofMillis(100), Duration.ofSeconds(2));

  public Delays {
    if (least.isNegative() || greatest.compareTo(least) < 0) {
      throw new IllegalArgumentException(
          "the greatest delay is at least the least one, and that at least 0");
    }
  }
}

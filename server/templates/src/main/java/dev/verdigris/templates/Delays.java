package dev.verdigris.templates;

import java.time.Duration;

/// The debounce delays between a change and the rendering.
///
/// @param least how long the data must stay unchanged, so that a burst of changes causes one
///     rendering
/// @param greatest the maximum delay while changes continue
public record Delays(Duration least, Duration greatest) {
  public static final Delays DEFAULT = new Delays(Duration.ofMillis(100), Duration.ofSeconds(2));

  public Delays {
    if (least.isNegative() || greatest.compareTo(least) < 0) {
      throw new IllegalArgumentException(
          "the minimum delay must not be negative or exceed the maximum delay");
    }
  }
}

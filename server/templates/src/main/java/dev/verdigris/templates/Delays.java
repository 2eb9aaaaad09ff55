package dev.verdigris.templates;

import java.time.Duration;

/// The debounce delays between a change and the rendering.
///
/// @param min how long the data must stay unchanged, so that a burst of changes causes one
///     rendering
/// @param max the maximum delay while changes continue
public record Delays(Duration min, Duration max) {
  public static final Delays DEFAULT = new Delays(Duration.ofMillis(100), Duration.ofSeconds(2));

  public Delays {
    if (min.isNegative() || max.compareTo(min) < 0) {
      throw new IllegalArgumentException(
          "the minimum delay must not be negative or exceed the maximum delay");
    }
  }
}

package dev.verdigris.templates;

import java.time.Duration;

/// Decides how soon a file is restored after another program has changed it. Two programs that both
/// keep one file up to date would otherwise reload the proxy forever. Times are nanoseconds on one
/// monotonic clock.
final class EditBackoff {
  /// How many edits in a row are undone at once.
  static final int PROMPT_EDITS_MAX = 4;

  /// An edit that follows a restoration within this time continues the series.
  private static final Duration SERIES_GAP = Duration.ofSeconds(5);

  private static final int DOUBLINGS_MAX = 6;

  private int edits;
  private boolean isWaiting;
  private long restoredAt;

  /// Returns whether an edit has not been undone yet.
  boolean isWaiting() {
    return isWaiting;
  }

  /// Returns whether a long series of edits is going on.
  boolean isContested() {
    return edits > PROMPT_EDITS_MAX;
  }

  /// Returns true once when the file has stayed intact after a long series.
  boolean pollForEnd(long now) {
    boolean hasEnded = isContested() && !isWaiting && now - restoredAt >= SERIES_GAP.toNanos();
    if (hasEnded) {
      edits = 0;
    }
    return hasEnded;
  }

  /// Returns the pause before the file is restored.
  Duration recordEdit(long now) {
    edits = edits > 0 && now - restoredAt < SERIES_GAP.toNanos() ? edits + 1 : 1;
    isWaiting = true;
    return edits <= PROMPT_EDITS_MAX
        ? Duration.ZERO
        : Duration.ofSeconds(1L << Math.min(edits - PROMPT_EDITS_MAX, DOUBLINGS_MAX));
  }

  /// Records a rendering, which undoes any edit.
  void recordRendering(long now) {
    if (isWaiting) {
      isWaiting = false;
      restoredAt = now;
    }
  }
}

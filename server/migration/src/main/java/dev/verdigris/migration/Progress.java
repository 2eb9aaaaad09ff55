package dev.verdigris.migration;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Reports a long step every few seconds, in whole lines, because moves are often run by scripts.
final class Progress {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Consumer<String> lines;
  private long reportedNanos = System.nanoTime();

  Progress(Consumer<String> lines) {
    this.lines = lines;
  }

  void update(String step, long done) {
    if (System.nanoTime() - reportedNanos >= INTERVAL_NANOS) {
      reportedNanos = System.nanoTime();
      lines.accept(step + ": " + done + " so far");
    }
  }
}

package dev.verdigris.sim.system;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// What clients, operators and faults have done in a run, for the report of a failure.
final class Journal {
  private final Supplier<Duration> clock;
  private final List<String> lines = new ArrayList<>();

  Journal(Supplier<Duration> clock) {
    this.clock = clock;
  }

  void add(String event) {
    long millis = clock.get().toMillis();
    lines.add("%6d.%03d  %s".formatted(millis / 1_000, millis % 1_000, event));
  }

  @Override
  public String toString() {
    return String.join("\n", lines);
  }
}

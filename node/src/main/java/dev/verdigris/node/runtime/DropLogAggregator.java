package dev.verdigris.node.runtime;

import dev.verdigris.protocol.Event;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Forwards events, but aggregates those for dropped changesets, which a full queue produces
/// hundreds of times per second. The first drop is forwarded immediately. Further drops within
/// [#INTERVAL] are summed and forwarded with the first event after that interval; the periodic sync
/// guarantees such an event. Not thread-safe.
final class DropLogAggregator {
  static final Duration INTERVAL = Duration.ofSeconds(10);

  private final LongSupplier nanoClock;
  private final Consumer<Event> out;
  private final Map<Event.Queue, Integer> unreported = new EnumMap<>(Event.Queue.class);
  private long nextNanos;

  /// @param nanoClock a monotonic clock, in nanoseconds
  DropLogAggregator(LongSupplier nanoClock, Consumer<Event> out) {
    this.nanoClock = nanoClock;
    this.out = out;
    this.nextNanos = nanoClock.getAsLong();
  }

  void accept(Event event) {
    if (event instanceof Event.ChangesDropped(var queue, var count)) {
      unreported.merge(queue, count, Integer::sum);
    } else {
      out.accept(event);
    }
    long now = nanoClock.getAsLong();
    if (!unreported.isEmpty() && now - nextNanos >= 0) {
      unreported.forEach((queue, count) -> out.accept(new Event.ChangesDropped(queue, count)));
      unreported.clear();
      nextNanos = now + INTERVAL.toNanos();
    }
  }
}

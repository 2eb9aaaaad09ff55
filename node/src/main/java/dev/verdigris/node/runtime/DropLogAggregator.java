package dev.verdigris.node.runtime;

import dev.verdigris.protocol.Event;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Hands events on, but drops of changesets only as sums: a full queue drops some at each step,
/// hundreds of times a second. The first is told at once. What follows it within the [#PAUSE] is
/// told with the first event after that, which a sync brings if nothing else does. For one thread.
final class DropLogAggregator {
  static final Duration PAUSE = Duration.ofSeconds(10);

  private final LongSupplier nanoClock;
  private final Consumer<Event> out;
  private final Map<Event.Queue, Integer> untold = new EnumMap<>(Event.Queue.class);
  private long nextNanos;

  /// @param nanoClock monotonic
  DropLogAggregator(LongSupplier nanoClock, Consumer<Event> out) {
    this.nanoClock = nanoClock;
    this.out = out;
    this.nextNanos = nanoClock.getAsLong();
  }

  void tell(Event event) {
    if (event instanceof Event.ChangesDropped(var queue, var count)) {
      untold.merge(queue, count, Integer::sum);
    } else {
      out.accept(event);
    }
    long now = nanoClock.getAsLong();
    if (!untold.isEmpty() && now - nextNanos >= 0) {
      untold.forEach((queue, count) -> out.accept(new Event.ChangesDropped(queue, count)));
      untold.clear();
      nextNanos = now + PAUSE.toNanos();
    }
  }
}

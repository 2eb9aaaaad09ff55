package dev.verdigris.discovery.catalog;

import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// The listeners of each topic. They are notified in the order in which they were added, so that a
/// seed reproduces a simulation. Thread-safe.
final class Watchers {
  private static final Comparator<Registration> ORDER =
      Comparator.comparingLong(each -> each.number);

  private final AtomicLong lastNumber = new AtomicLong();
  private final Consumer<Throwable> onBug;
  private final Map<Topic, Set<Registration>> byTopic = new ConcurrentHashMap<>();

  Watchers(Consumer<Throwable> onBug) {
    this.onBug = onBug;
  }

  private final class Registration implements Catalog.Watch {
    private final long number = lastNumber.incrementAndGet();
    private final Topic topic;
    private final Runnable listener;

    Registration(Topic topic, Runnable listener) {
      this.topic = topic;
      this.listener = listener;
    }

    @Override
    public void close() {
      byTopic.computeIfPresent(
          topic,
          (_, registrations) -> {
            registrations.remove(this);
            return registrations.isEmpty() ? null : registrations;
          });
    }
  }

  Catalog.Watch add(Topic topic, Runnable listener) {
    var registration = new Registration(topic, listener);
    byTopic.compute(
        topic,
        (_, existing) -> {
          Set<Registration> all = existing == null ? new ConcurrentSkipListSet<>(ORDER) : existing;
          all.add(registration);
          return all;
        });
    return registration;
  }

  Set<Topic> topics() {
    return byTopic.keySet();
  }

  void notify(Topic topic) {
    for (Registration each : byTopic.getOrDefault(topic, Set.of())) {
      try {
        each.listener.run();
      } catch (RuntimeException failure) {
        onBug.accept(failure);
      }
    }
  }
}

package dev.verdigris.net;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Evicts the least recently used idle connections while there are more than
/// [TransportLimits#connections]. It never rejects a connection or closes a busy one, because the
/// peer would conclude that this node has failed. Thread-safe.
final class ConnectionLimiter {
  /// An established connection that can be closed without losing data. Thread-safe.
  interface Evictable {
    long lastUsedNanos();

    /// Starts to close the connection, unless it was used within `idleMin`.
    void evict(Duration idleMin);
  }

  /// Holds the time, which must not change during a sort.
  private record Candidate(Evictable connection, long idleNanos) {}

  private final Supplier<TransportConfig> config;
  private final Set<Evictable> open = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isScheduled = new AtomicBoolean();

  ConnectionLimiter(Supplier<TransportConfig> config) {
    this.config = config;
  }

  /// @param loop the calling thread's event loop
  void add(Evictable connection, EventLoop loop) {
    open.add(connection);
    scheduleIfExceeded(loop);
  }

  void remove(Evictable connection) {
    open.remove(connection);
  }

  private int excess() {
    return Math.max(0, open.size() - config.get().limits().connections());
  }

  private void scheduleIfExceeded(EventLoop loop) {
    if (excess() > 0 && isScheduled.compareAndSet(false, true)) {
      long delayNanos = config.get().times().sampleInterval().toNanos();
      var _ = loop.schedule(() -> evictExcess(loop), delayNanos, TimeUnit.NANOSECONDS);
    }
  }

  private void evictExcess(EventLoop loop) {
    Duration idleMin = config.get().times().idleBeforeEviction();
    long now = System.nanoTime();
    open.stream()
        .map(each -> new Candidate(each, now - each.lastUsedNanos()))
        .filter(each -> each.idleNanos() >= idleMin.toNanos())
        .sorted(Comparator.comparingLong(Candidate::idleNanos).reversed())
        .limit(excess())
        .forEach(each -> each.connection().evict(idleMin));
    isScheduled.set(false);
    scheduleIfExceeded(loop);
  }
}

package dev.verdigris.http;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Provides the response headers that report replication lag to clients that query this node.
///
/// The values are cached briefly, because computing them costs more than a typical query.
final class LagHeaders {
  static final String VERSIONS = "verdigris-behind-versions";
  static final String SECONDS = "verdigris-behind-seconds";

  /// Versions that have been missing for less than this are assumed to be in transit.
  private static final Duration AGE_MIN = Duration.ofSeconds(1);

  private static final long REFRESH_NANOS = 500_000_000;

  private final HealthStatus.Source source;
  private final ReentrantLock refreshLock = new ReentrantLock();
  private volatile Sample last = new Sample(Map.of(), System.nanoTime() - REFRESH_NANOS);

  private record Sample(Map<String, String> headers, long nanos) {}

  LagHeaders(HealthStatus.Source source) {
    this.source = source;
  }

  /// Returns the headers, which are empty if the node is not lagging. While one thread refreshes
  /// them, other threads get the previous values.
  Map<String, String> current() {
    if (System.nanoTime() - last.nanos() >= REFRESH_NANOS && refreshLock.tryLock()) {
      try {
        last = new Sample(headers(source.current()), System.nanoTime());
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } finally {
        refreshLock.unlock();
      }
    }
    return last.headers();
  }

  /// Returns the cached headers, or null if they have expired. Does not block.
  @Nullable Map<String, String> cached() {
    Sample sample = last;
    return System.nanoTime() - sample.nanos() < REFRESH_NANOS ? sample.headers() : null;
  }

  private static Map<String, String> headers(@Nullable HealthStatus status) {
    return status == null || status.behindFor().compareTo(AGE_MIN) < 0
        ? Map.of()
        : Map.of(
            VERSIONS,
            String.valueOf(status.gaps()),
            SECONDS,
            String.valueOf(status.behindFor().toMillis() / 1e3));
  }
}

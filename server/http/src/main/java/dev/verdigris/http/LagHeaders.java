package dev.verdigris.http;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The headers by which a node that is behind says so to those who read from it.
///
/// It looks how far it is behind only now and then, for a query costs less than the look.
final class LagHeaders {
  static final String VERSIONS = "verdigris-behind-versions";
  static final String SECONDS = "verdigris-behind-seconds";

  /// What has been missing for less is on its way.
  private static final Duration AGE_MIN = Duration.ofSeconds(1);

  private static final long LOOK_NANOS = 500_000_000;

  private final HealthStatus.Source source;
  private final ReentrantLock looking = new ReentrantLock();
  private volatile Look last = new Look(Map.of(), System.nanoTime() - LOOK_NANOS);

  private record Look(Map<String, String> headers, long nanos) {}

  LagHeaders(HealthStatus.Source source) {
    this.source = source;
  }

  /// Empty while nothing is missing. Whoever comes while another looks gets what was last seen.
  Map<String, String> current() {
    if (System.nanoTime() - last.nanos() >= LOOK_NANOS && looking.tryLock()) {
      try {
        last = new Look(headers(source.take()), System.nanoTime());
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      } finally {
        looking.unlock();
      }
    }
    return last.headers();
  }

  /// What was last seen, if that is not too long ago; does not wait.
  @Nullable Map<String, String> recent() {
    Look seen = last;
    return System.nanoTime() - seen.nanos() < LOOK_NANOS ? seen.headers() : null;
  }

  private static Map<String, String> headers(@Nullable HealthStatus vitals) {
    return vitals == null || vitals.behindFor().compareTo(AGE_MIN) < 0
        ? Map.of()
        : Map.of(
            VERSIONS,
            String.valueOf(vitals.gaps()),
            SECONDS,
            String.valueOf(vitals.behindFor().toMillis() / 1e3));
  }
}

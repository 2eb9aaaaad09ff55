package dev.verdigris.bench.discovery;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The options of a run.
///
/// @param workloads the workloads to run
/// @param scale the factor for durations and for the numbers of instances, watchers and checks
/// @param instances the size of the large catalog, before scaling
/// @param consul Consul's executable; null to install the pinned version
public record DiscoverySettings(
    Set<Workload> workloads, int rounds, double scale, int instances, @Nullable Path consul) {
  private static final Duration WINDOW = Duration.ofSeconds(2);
  private static final Duration WARM_UP = Duration.ofSeconds(6);

  /// @throws IllegalArgumentException if a value is out of range
  public DiscoverySettings {
    workloads = Set.copyOf(workloads);
    if (rounds < 1) {
      throw new IllegalArgumentException("--rounds must be at least 1, but is " + rounds);
    }
    if (!(scale >= 0.01 && scale <= 1)) {
      throw new IllegalArgumentException("--scale must be from 0.01 to 1, but is " + scale);
    }
    if (instances < 1_000 || instances > 1_000_000) {
      throw new IllegalArgumentException(
          "--instances must be from 1000 to 1000000, but is " + instances);
    }
    if (consul != null && !(Files.isRegularFile(consul) && Files.isExecutable(consul))) {
      throw new IllegalArgumentException("--consul is not an executable file: " + consul);
    }
  }

  /// Returns how long one product is measured in one round.
  Duration window() {
    return scaled(WINDOW);
  }

  /// Returns how long a workload runs before it is measured.
  Duration warmUp() {
    return scaled(WARM_UP);
  }

  Duration scaled(Duration duration) {
    return Duration.ofNanos((long) (duration.toNanos() * scale));
  }

  int scaled(int count) {
    return Math.max(1, (int) Math.round(count * scale));
  }
}

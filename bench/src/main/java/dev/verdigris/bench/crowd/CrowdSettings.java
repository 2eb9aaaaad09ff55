package dev.verdigris.bench.crowd;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/// The options of a run.
///
/// @param sizes the numbers of members besides the agent
/// @param memoryLimitMib the agent's limit; 0 for the memory of the host
public record CrowdSettings(
    List<Integer> sizes,
    Set<Phase> phases,
    Durations durations,
    int writesPerSecond,
    int statusChangesPerSecond,
    int memoryLimitMib) {
  /// Each member binds three ephemeral ports, and has a table of all others.
  private static final int MEMBERS_MAX = 4_000;

  /// @param search how long the agent may look for members before it is sent the whole list
  /// @param rest the pause between the first phase and the others
  /// @param partition how long the partition lasts
  /// @param recovery how long the agent is observed after its restart and after the partition
  public record Durations(
      Duration search,
      Duration rest,
      Duration idle,
      Duration load,
      Duration partition,
      Duration recovery) {
    public Durations {
      if (!List.of(search, rest, idle, load, partition, recovery).stream()
          .allMatch(Duration::isPositive)) {
        throw new IllegalArgumentException("every duration must be at least 1 s");
      }
    }
  }

  public CrowdSettings {
    sizes = List.copyOf(sizes);
    phases = Set.copyOf(phases);
    if (sizes.stream().anyMatch(size -> size < 1 || size > MEMBERS_MAX)) {
      throw new IllegalArgumentException(
          "--members must be from 1 to " + MEMBERS_MAX + ", but is " + sizes);
    }
    if (writesPerSecond < 0 || statusChangesPerSecond < 0 || memoryLimitMib < 0) {
      throw new IllegalArgumentException("rates and the memory limit must not be negative");
    }
  }
}

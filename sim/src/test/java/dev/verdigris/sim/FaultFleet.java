package dev.verdigris.sim;

import dev.verdigris.sim.schedule.Schedule;
import java.time.Duration;
import java.util.function.IntPredicate;

/// The hosts of a [FaultBenchmark]. Each has one instance with an HTTP check, and all know each other.
interface FaultFleet extends AutoCloseable {
  Schedule schedule();

  FaultNetwork network();

  default void advance(Duration duration) {
    long end = schedule().elapsedNanos() + duration.toNanos();
    while (schedule().step(end)) {
      // Each step runs one action.
    }
  }

  /// Cuts the hosts below one index off from those from another index on, in place of any earlier cut.
  void cut(int below, int from);

  void start(int host);

  /// Stops an agent gracefully. Its instance keeps running.
  void stop(int host);

  void powerOff(int host);

  /// Takes the CPU from an agent. Its instance keeps running.
  void pause(int host, Duration duration);

  /// Returns which owners' instances a running host returns.
  IntPredicate answersOf(int host);

  /// Returns the connections to other hosts' instances that a running agent has attempted.
  long probesOf(int host);

  @Override
  void close();
}

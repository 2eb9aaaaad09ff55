package dev.verdigris.bench.crowd;

import java.util.Locale;

/// What the agent goes through, in this order. Every run begins with [#MEET].
public enum Phase {
  /// From the agent's first start until it has all members and their instances.
  MEET,
  IDLE,
  /// Random members write rows and change the status of their checks.
  LOAD,
  /// From the start of a new process, after the agent has stopped gracefully.
  RESTART,
  /// From the end of a partition between the agent and all members.
  PARTITION;

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}

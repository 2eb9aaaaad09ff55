package dev.verdigris.cli.service;

/// What signals do to a process that is closing.
public final class Signals {
  /// The same numbers on every system that has signals.
  private static final int SIGINT = 2;

  private static final int SIGTERM = 15;

  private Signals() {}

  /// From now on SIGINT and SIGTERM end the process at once. Java would let them wait for the
  /// hooks that the first one has started.
  public static void nextForces() {
    HostCalls.restoreDefault(SIGINT);
    HostCalls.restoreDefault(SIGTERM);
  }
}

package dev.verdigris.cli.service;

/// Controls how a process that is shutting down ends.
public final class Signals {
  /// These signal numbers are the same on all Unix systems.
  private static final int SIGINT = 2;

  private static final int SIGTERM = 15;

  private Signals() {}

  /// Makes any further SIGINT or SIGTERM terminate the process immediately. The JVM would otherwise
  /// wait for the shutdown hooks that the first signal started.
  public static void forceExitOnNextSignal() {
    HostCalls.restoreDefault(SIGINT);
    HostCalls.restoreDefault(SIGTERM);
  }

  /// Ends the process. [Runtime#halt] would first wait 300 ms for the JDK's thread that polls sockets,
  /// during which the next node cannot start.
  public static void exitImmediately(int status) {
    HostCalls.exit(status);
  }
}

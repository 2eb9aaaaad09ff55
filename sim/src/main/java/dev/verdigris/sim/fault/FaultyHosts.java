package dev.verdigris.sim.fault;

import java.time.Duration;

/// The host-level faults that can be injected. Every method may be called at any time.
public interface FaultyHosts {
  int count();

  boolean isUp(int host);

  /// Kills the host's process, losing uncommitted work.
  void crash(int host);

  void restart(int host);

  /// Adds `perCommit` to the duration of every later batch and transaction.
  void slowDisk(int host, Duration perCommit);

  /// Makes a fraction of later batches fail, from 0 to 1.
  void failApplies(int host, double share);

  /// Shifts the host's wall clock.
  void shiftClock(int host, Duration by);
}

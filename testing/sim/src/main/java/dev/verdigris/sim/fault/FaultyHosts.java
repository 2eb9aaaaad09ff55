package dev.verdigris.sim.fault;

import java.time.Duration;

/// What faults can do to hosts. All of it may be done at any time.
public interface FaultyHosts {
  int count();

  boolean isUp(int host);

  /// The host stops at once; what was not committed is gone.
  void crash(int host);

  /// As [#crash], and what the host merged since its last own transaction is gone as well.
  void losePower(int host);

  void restart(int host);

  /// Every batch and every transaction takes this much longer from now on.
  void slowDisk(int host, Duration perCommit);

  /// This share of the batches fails from now on, 0 to 1.
  void failApplies(int host, double share);

  /// Whether the host's own rules refuse some changes from now on; those that were refused are
  /// tried again when they no longer do.
  void refuseChanges(int host, boolean refuses);

  /// The host gets the newest tables and columns, and writes to them.
  void changeSchema(int host);

  /// Moves the host's wall clock.
  void shiftClock(int host, Duration by);
}

package dev.verdigris.sim.fault;

import java.time.Duration;

/// The host-level faults that can be injected. Every method may be called at any time.
public interface FaultyHosts {
  int count();

  boolean isUp(int host);

  /// Kills the host's process, losing uncommitted work.
  void crash(int host);

  /// Like [#crash], but also loses everything merged since the last local transaction.
  void losePower(int host);

  void restart(int host);

  /// Copies the host's disk, whether or not the host is running.
  DiskImage copyDisk(int host);

  /// Copies a host with its memory. The host is restarted for that, because the simulator can copy
  /// a process only when it starts. The image can be restored once it is older than the [shortest
  /// detectable pause][dev.verdigris.time.PauseDetector#GAP_MAX].
  ///
  /// @param clockDelay how long the resumed copy runs before its clock is corrected
  DiskImage copyMemory(int host, Duration clockDelay);

  /// A copy of a disk, including its actor ID.
  @FunctionalInterface
  interface DiskImage {
    /// Overwrites a running host's disk with this image and restarts the host.
    ///
    /// @return false, with nothing changed, if that could destroy the only copy of a transaction
    boolean restoreTo(int host);
  }

  /// Adds `perCommit` to the duration of every later batch and transaction.
  void slowDisk(int host, Duration perCommit);

  /// Makes a fraction of later batches fail, from 0 to 1.
  void failApplies(int host, double share);

  /// Sets whether the host's triggers reject certain changes. Rejected changes are retried when
  /// this is turned off.
  void rejectChanges(int host, boolean rejects);

  /// Migrates the host to the newer schema and writes to the new tables and columns.
  void changeSchema(int host);

  /// Shifts the host's wall clock.
  void shiftClock(int host, Duration by);
}

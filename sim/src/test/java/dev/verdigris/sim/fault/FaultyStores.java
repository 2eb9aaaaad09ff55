package dev.verdigris.sim.fault;

import java.time.Duration;

/// Adds the faults that need hosts with real databases.
public interface FaultyStores extends FaultyHosts {
  /// Like [#crash], but also loses everything merged since the last local transaction.
  void losePower(int host);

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

  /// Sets whether the host's triggers reject certain changes. Rejected changes are retried when
  /// this is turned off.
  void rejectChanges(int host, boolean rejects);

  /// Migrates the host to the newer schema and writes to the new tables and columns.
  void changeSchema(int host);
}

package dev.verdigris.sim;

/// The result of an [AgeingFleet] run.
///
/// @param missedDeletions the rows that stale hosts removed by comparing their keys
/// @param early the costs in the week up to day 30
/// @param late the costs in the last week
public record AgeingReport(long missedDeletions, Costs early, Costs late) {
  /// @param day the last day of the week
  /// @param pastHosts the hosts that were replaced until then
  /// @param tombstones those on the first signer at the end of the week
  /// @param databaseBytes its pages in use
  /// @param heapBytes the live heap of the simulating process, with all nodes
  /// @param joinBytes the mean sync traffic of the fleet while a host joins without a snapshot
  /// @param syncBytesPerWrite the sync traffic at other times
  /// @param cpuMicrosPerWrite the CPU time of all nodes and the simulator at those times
  public record Costs(
      int day,
      int pastHosts,
      long tombstones,
      long databaseBytes,
      long heapBytes,
      long joinBytes,
      long syncBytesPerWrite,
      long cpuMicrosPerWrite) {}

  /// Measures what differs between machines, and so does not affect the simulation.
  public interface Meter {
    /// Returns the CPU time of the calling thread.
    long cpuNanos();

    /// Returns the heap in use after a garbage collection.
    long heapBytes();
  }
}

package dev.verdigris.metrics;

import dev.verdigris.live.LiveInfo;
import dev.verdigris.net.TransportStats;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.store.StoreStats;
import dev.verdigris.sync.LagView;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The statistics of all subsystems of a node at the time of one scrape.
///
/// @param lag how far this node lags behind its peers
/// @param peers how far the peers lag behind this node
/// @param live all live queries
/// @param conflicts the number of unresolved constraint conflicts
/// @param discardedWrites the number of entries in the record of discarded writes
/// @param recentDiscards how many of those are from the last hour
/// @param missingMembers the members that are down and have been neither removed nor replaced
public record MetricsSnapshot(
    ProtocolStats node,
    LagView lag,
    PeersBehind peers,
    StoreStats store,
    TransportStats transport,
    List<LiveInfo> live,
    IoStats io,
    long conflicts,
    long discardedWrites,
    long recentDiscards,
    long missingMembers) {
  public MetricsSnapshot {
    live = List.copyOf(live);
  }

  /// Summarizes the live members that were missing versions when they last reported their sync
  /// state.
  ///
  /// @param count the number of such members
  /// @param versionsMax the largest number of versions that one member was missing
  /// @param ageMax the longest time for which one member has been lagging
  public record PeersBehind(long count, long versionsMax, Duration ageMax) {}

  /// Statistics of the database file and of the queues around the event loop.
  ///
  /// @param databaseBytes the size of the database file
  /// @param freePages the number of unused pages in the database file
  /// @param inboxDropped peer messages that were dropped before the node processed them
  /// @param commitsSkipped local commits that were not broadcast and are replicated by sync instead
  public record IoStats(
      long databaseBytes, long freePages, long inboxDropped, long commitsSkipped) {}

  /// Supplies snapshots.
  @FunctionalInterface
  public interface Source {
    /// Collects a snapshot, which may block. Returns null if the node is stopping.
    @Nullable MetricsSnapshot take() throws InterruptedException;
  }
}

package dev.verdigris.metrics;

import dev.verdigris.live.LiveInfo;
import dev.verdigris.net.TransportStats;
import dev.verdigris.statemachine.ProtocolStats;
import dev.verdigris.store.StoreStats;
import dev.verdigris.sync.LagView;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What all parts of a node have counted, as of one scrape.
///
/// @param lag how far we are behind the others
/// @param peers how far others are behind us
/// @param live all live queries
/// @param conflicts that nobody has settled
public record MetricsSnapshot(
    ProtocolStats node,
    LagView lag,
    PeersBehind peers,
    StoreStats store,
    TransportStats transport,
    List<LiveInfo> live,
    Edges edges,
    long conflicts) {
  public MetricsSnapshot {
    live = List.copyOf(live);
  }

  /// Members that are up and lacked something when they last said what they hold.
  ///
  /// @param count how many
  /// @param versionsMax that one of them lacked
  /// @param ageMax for how long one of them has been seen behind
  public record PeersBehind(long count, long versionsMax, Duration ageMax) {}

  /// What is counted at the node's edges.
  ///
  /// @param databaseBytes size of the database's file
  /// @param freePages of it that hold nothing
  /// @param inboxDropped messages of peers that were dropped before the node saw them
  /// @param commitsSkipped commits of our own that were left to sync instead of being broadcast
  public record Edges(long databaseBytes, long freePages, long inboxDropped, long commitsSkipped) {}

  /// Who knows them.
  @FunctionalInterface
  public interface Source {
    /// May wait; null if the node is stopping.
    @Nullable MetricsSnapshot take() throws InterruptedException;
  }
}

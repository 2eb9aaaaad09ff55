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
    Templates templates,
    Backups backups,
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

  /// Files that the node keeps as the rows are.
  ///
  /// @param failing how many are not, as the template or its command failed
  /// @param written how often one got another content
  public record Templates(long count, long failing, long written) {}

  /// Backups that the node makes by itself.
  ///
  /// @param isFailing whether the last one failed
  /// @param ageSeconds of the latest that was made; NaN if there is none or it is not known
  public record Backups(boolean isFailing, double ageSeconds) {}

  /// What is counted at the node's edges.
  ///
  /// @param databaseBytes size of the database's file
  /// @param freePages of it that hold nothing
  /// @param inboxDropped messages of peers that were dropped before the node saw them
  /// @param commitsSkipped commits of our own that were left to sync instead of being broadcast
  /// @param connections of clients to the HTTP API that are open
  /// @param results of queries that are on their way to clients
  public record Edges(
      long databaseBytes,
      long freePages,
      long inboxDropped,
      long commitsSkipped,
      int connections,
      int results) {}

  /// Who knows them.
  @FunctionalInterface
  public interface Source {
    /// May wait; null if the node is stopping.
    @Nullable MetricsSnapshot take() throws InterruptedException;
  }
}

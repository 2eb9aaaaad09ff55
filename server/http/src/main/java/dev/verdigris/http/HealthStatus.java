package dev.verdigris.http;

import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.Health;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The health of a node and of its replication.
///
/// @param health whether the node is free of critical problems
/// @param diskSpace the space on the disk that holds the database
/// @param gaps the number of versions that are known to exist but have not been received
/// @param behindFor how long versions have been missing; zero if none are
/// @param members the number of other nodes that are alive
/// @param lagP99 the 99th percentile, over the last two minutes, of the time from a remote commit
///     to the local commit; null if there were no remote changes
/// @param peersBehind live members that were missing versions when they last reported their state
/// @param queue the number of remote changes waiting to be applied
public record HealthStatus(
    Health health,
    DiskSpace diskSpace,
    long gaps,
    Duration behindFor,
    int members,
    @Nullable Duration lagP99,
    long queue,
    List<Peer> peersBehind) {
  public HealthStatus {
    peersBehind = List.copyOf(peersBehind);
  }

  /// @param id the actor ID, as a UUID
  /// @param age how long the peer has been observed to lag
  public record Peer(String id, long versions, Duration age) {}

  /// Supplies the current health status.
  @FunctionalInterface
  public interface Source {
    /// Returns the node's current problems. Must not block.
    default List<NodeProblem> problems() {
      return List.of();
    }

    /// Returns whether the node has caught up, or has stopped waiting with a database that once had.
    /// Must not block.
    default boolean isReady() {
      return true;
    }

    /// Returns whether the node is catching up with a database that never has. Must not block.
    default boolean isJoining() {
      return false;
    }

    /// Returns whether the node is ready and its components can serve clients. Must not block.
    default boolean isServing() {
      return isReady();
    }

    /// Returns the current status, or null if the node is stopping. May block.
    @Nullable HealthStatus current() throws InterruptedException;
  }
}

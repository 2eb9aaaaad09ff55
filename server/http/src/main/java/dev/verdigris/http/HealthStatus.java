package dev.verdigris.http;

import dev.verdigris.store.DiskSpace;
import dev.verdigris.store.Health;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a node does, by itself and among the others.
///
/// @param health whether it can write
/// @param room on the disk of its database
/// @param gaps versions that are known to exist and are not held
/// @param behindFor for how long something has been missing; zero if nothing is
/// @param members other nodes that are alive
/// @param lagP99 how long 99 of 100 changes of others took at most, from their commit to ours,
///     during the last two minutes; null if there were none
/// @param peersBehind members that are up and lacked something when they last said what they hold
/// @param queue changes of others that wait to be written
public record HealthStatus(
    Health health,
    DiskSpace room,
    long gaps,
    Duration behindFor,
    int members,
    @Nullable Duration lagP99,
    long queue,
    List<Peer> peersBehind) {
  public HealthStatus {
    peersBehind = List.copyOf(peersBehind);
  }

  /// @param id the actor's, as a UUID
  /// @param age for how long it has been seen behind
  public record Peer(String id, long versions, Duration age) {}

  /// Who knows them.
  @FunctionalInterface
  public interface Source {
    /// May wait; null if the node is stopping.
    @Nullable HealthStatus take() throws InterruptedException;
  }
}

package dev.verdigris.deletion;

import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.ClusterRetention;
import dev.verdigris.protocol.Effect;
import dev.verdigris.time.HybridClock;
import java.time.Duration;
import java.util.function.Consumer;

/// Tracks the cluster's retention, and the time against which the age of a tombstone is measured.
///
/// That time is the earlier of this node's clock and of a peer's clock in the last complete sync. One
/// clock that is ahead therefore does not shorten the retention, and tombstones do not age on an
/// isolated node.
public final class RetentionTracker {

  private final HybridClock clock;
  private Duration configured;
  private ClusterRetention retention;
  private long peerTime;
  private long collectionTime;

  /// @param configured this node's setting for the whole cluster, or zero
  public RetentionTracker(Duration configured, ClusterRetention stored, HybridClock clock) {
    this.configured = configured;
    this.retention = stored;
    this.clock = clock;
  }

  public void reconfigure(Duration other) {
    configured = other;
  }

  /// Merges the retention that a peer has sent.
  public void merge(ClusterRetention other) {
    retention = notInFuture(retention).merge(notInFuture(other));
  }

  private ClusterRetention notInFuture(ClusterRetention value) {
    return new ClusterRetention(
        value.seconds(), Math.min(value.confirmedAt(), clock.wallTime().unixSeconds()));
  }

  /// Records that this node has everything that a peer had at a time by the peer's clock.
  public void onCaughtUp(Timestamp at) {
    peerTime = at.unixSeconds();
  }

  /// Notifies the store of what it may collect. Call this periodically.
  ///
  /// @param isSingleNode whether this node neither has nor expects peers
  public void tick(boolean isSingleNode, Consumer<? super Effect> out) {
    long time = clock.wallTime().unixSeconds();
    if (configured.isPositive()) {
      merge(
          new ClusterRetention(
              Math.min(configured.toSeconds(), ClusterRetention.SECONDS_MAX), time));
    }
    collectionTime = isSingleNode ? time : Math.min(time, peerTime);
    out.accept(new Effect.AllowTombstoneGc(collectionTime, effective()));
  }

  /// Returns what this node passes on to its peers.
  public ClusterRetention shared() {
    return retention;
  }

  /// Returns the retention of tables without their own, or zero if there is none.
  public Duration effective() {
    return Duration.ofSeconds(Math.max(configured.toSeconds(), retention.seconds()));
  }

  /// Returns the time against which ages are measured, in seconds since 1970; 0 while nothing may be collected.
  public long collectionTime() {
    return collectionTime;
  }

  /// Drops the inherited retention, after a move to another cluster.
  public void clear() {
    retention = ClusterRetention.NONE;
  }
}

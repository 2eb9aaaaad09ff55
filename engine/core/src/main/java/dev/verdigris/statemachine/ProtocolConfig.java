package dev.verdigris.statemachine;

import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.intake.IntakeConfig;
import dev.verdigris.swim.SwimConfig;
import dev.verdigris.sync.SyncConfig;
import java.time.Duration;

/// The configuration of each protocol.
///
/// @param retention the tombstone retention that this node sets for the whole cluster, or zero
/// @param catchUpTimeout how long a node that has just started waits for a peer to catch up with
public record ProtocolConfig(
    SwimConfig swim,
    BroadcastConfig broadcast,
    IntakeConfig intake,
    SyncConfig sync,
    Duration retention,
    Duration catchUpTimeout) {
  public static final ProtocolConfig DEFAULT =
      new ProtocolConfig(
          SwimConfig.DEFAULT,
          BroadcastConfig.DEFAULT,
          IntakeConfig.DEFAULT,
          SyncConfig.DEFAULT,
          Duration.ZERO,
          Duration.ofMinutes(1));

  public ProtocolConfig with(SwimConfig other) {
    return new ProtocolConfig(other, broadcast, intake, sync, retention, catchUpTimeout);
  }

  public ProtocolConfig with(BroadcastConfig other) {
    return new ProtocolConfig(swim, other, intake, sync, retention, catchUpTimeout);
  }

  public ProtocolConfig with(IntakeConfig other) {
    return new ProtocolConfig(swim, broadcast, other, sync, retention, catchUpTimeout);
  }

  public ProtocolConfig withBatchDelay(Duration delay) {
    return with(broadcast.with(broadcast.batching().withDelay(delay)));
  }

  public ProtocolConfig withRetention(Duration other) {
    return new ProtocolConfig(swim, broadcast, intake, sync, other, catchUpTimeout);
  }

  public ProtocolConfig withCatchUpTimeout(Duration other) {
    return new ProtocolConfig(swim, broadcast, intake, sync, retention, other);
  }
}

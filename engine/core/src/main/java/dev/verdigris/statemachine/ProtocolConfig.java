package dev.verdigris.statemachine;

import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.intake.IntakeConfig;
import dev.verdigris.stability.StabilityConfig;
import dev.verdigris.swim.SwimConfig;
import dev.verdigris.sync.SyncConfig;

/// The configuration of each protocol.
public record ProtocolConfig(
    SwimConfig swim,
    BroadcastConfig broadcast,
    IntakeConfig intake,
    SyncConfig sync,
    StabilityConfig stability) {
  public static final ProtocolConfig DEFAULT =
      new ProtocolConfig(
          SwimConfig.DEFAULT,
          BroadcastConfig.DEFAULT,
          IntakeConfig.DEFAULT,
          SyncConfig.DEFAULT,
          StabilityConfig.DEFAULT);

  public ProtocolConfig with(SwimConfig other) {
    return new ProtocolConfig(other, broadcast, intake, sync, stability);
  }

  public ProtocolConfig with(BroadcastConfig other) {
    return new ProtocolConfig(swim, other, intake, sync, stability);
  }

  public ProtocolConfig with(IntakeConfig other) {
    return new ProtocolConfig(swim, broadcast, other, sync, stability);
  }

  public ProtocolConfig with(StabilityConfig other) {
    return new ProtocolConfig(swim, broadcast, intake, sync, other);
  }
}

package dev.verdigris.statemachine;

import dev.verdigris.broadcast.BroadcastConfig;
import dev.verdigris.intake.IntakeConfig;
import dev.verdigris.stability.StabilityConfig;
import dev.verdigris.swim.SwimConfig;
import dev.verdigris.sync.SyncConfig;

/// The configuration of each protocol.
public record NodeConfig(SwimConfig swim, BroadcastConfig broadcast, IntakeConfig intake,
        SyncConfig sync, StabilityConfig stability) {
    public static final NodeConfig DEFAULT = new NodeConfig(SwimConfig.DEFAULT,
            BroadcastConfig.DEFAULT, IntakeConfig.DEFAULT, SyncConfig.DEFAULT,
            StabilityConfig.DEFAULT);

    public NodeConfig with(SwimConfig other) {
        return new NodeConfig(other, broadcast, intake, sync, stability);
    }

    public NodeConfig with(BroadcastConfig other) {
        return new NodeConfig(swim, other, intake, sync, stability);
    }

    public NodeConfig with(IntakeConfig other) {
        return new NodeConfig(swim, broadcast, other, sync, stability);
    }

    public NodeConfig with(StabilityConfig other) {
        return new NodeConfig(swim, broadcast, intake, sync, other);
    }
}

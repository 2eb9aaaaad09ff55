package dev.verdigris.statemachine;

import dev.verdigris.broadcast.BroadcastStats;
import dev.verdigris.fork.ForkStats;
import dev.verdigris.intake.IntakeStats;
import dev.verdigris.swim.SwimStats;
import dev.verdigris.sync.SyncStats;

/// The statistics of all protocols.
///
/// @param peers the number of other active members
/// @param otherClusterPushes pushes dropped because they came from another cluster
/// @param stalePushes pushes dropped because the sender is missing deletions whose tombstones may
///     have been collected
public record ProtocolStats(
    int peers,
    BroadcastStats broadcast,
    IntakeStats intake,
    SyncStats sync,
    long otherClusterPushes,
    long stalePushes,
    SwimStats swim,
    ForkStats forks) {}

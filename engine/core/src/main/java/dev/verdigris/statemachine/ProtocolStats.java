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
public record ProtocolStats(
    int peers,
    BroadcastStats broadcast,
    IntakeStats intake,
    SyncStats sync,
    long otherClusterPushes,
    SwimStats swim,
    ForkStats forks) {}

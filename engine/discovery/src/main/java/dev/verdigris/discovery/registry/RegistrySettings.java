package dev.verdigris.discovery.registry;

import java.time.Duration;

/// The settings of a [LocalRegistry].
///
/// @param removeAfter how long a node is down before its rows are deleted
/// @param deregisterAfterMin the lower bound of `DeregisterCriticalServiceAfter`
/// @param unsupervisedMax how long peers keep the instances of a node that is down
/// @param restartMax how long peers keep this node's instances by their ports while it restarts
public record RegistrySettings(
    int servicesMax,
    int checksMax,
    Duration removeAfter,
    Duration deregisterAfterMin,
    Duration unsupervisedMax,
    Duration restartMax) {}

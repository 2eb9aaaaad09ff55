package dev.verdigris.discovery.registry;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;

/// The settings of a [LocalRegistry].
///
/// @param file the SQLite file that stores what clients have registered
/// @param authorities the CAs that probes trust; empty for those of the JVM
/// @param removeAfter how long a node is down before its rows are deleted
/// @param deregisterAfterMin the lower bound of `DeregisterCriticalServiceAfter`
/// @param unsupervisedMax how long peers keep the instances of a node that is down
public record RegistrySettings(
    Path file,
    List<X509Certificate> authorities,
    int servicesMax,
    int checksMax,
    Duration removeAfter,
    Duration deregisterAfterMin,
    Duration unsupervisedMax) {}

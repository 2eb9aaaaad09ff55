package dev.verdigris.pki;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The `[pki]` section.
///
/// @param files null if the section is absent, and certificates are not managed
/// @param signer a signer to try besides those that the cluster lists or, with `bindAddress`, where
///     other nodes reach this one; null if the section is absent
/// @param bindAddress a signer's listener; null for the gossip address
/// @param certificateLifetime how long the certificates that this node signs are valid
/// @param joinTokenFile the token of an unattended node; null if a person looks after this one
public record PkiConfig(
    @Nullable PkiFiles files,
    @Nullable Endpoint signer,
    @Nullable InetSocketAddress bindAddress,
    Duration certificateLifetime,
    @Nullable Path joinTokenFile) {
  static final Duration CERTIFICATE_LIFETIME = Duration.ofDays(365);
}

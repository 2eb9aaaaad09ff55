package dev.verdigris.net.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The files that `[gossip.tls]` specifies.
///
/// @param server the key pair presented on inbound connections
/// @param authority the `ca_file`; if null, `insecure` must be set
/// @param revocations the CAs' certificate revocation lists
/// @param insecure whether to accept any peer; ignored if there is an `authority`
/// @param client the key pair presented on outbound connections, which enables mutual TLS; requires
///     an `authority`
public record TlsFiles(
    KeyFiles server,
    @Nullable Path authority,
    List<Path> revocations,
    boolean insecure,
    @Nullable KeyFiles client) {
  public TlsFiles {
    revocations = List.copyOf(revocations);
  }

  /// Returns all of the files.
  public List<Path> all() {
    Stream<KeyFiles> pairs = Stream.of(server, client).filter(Objects::nonNull);
    return Stream.of(
            pairs.flatMap(pair -> Stream.of(pair.certificate(), pair.key())),
            Stream.ofNullable(authority),
            revocations.stream())
        .flatMap(each -> each)
        .toList();
  }
}

package dev.verdigris.net.tls;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The files that `[gossip.tls]` names.
///
/// @param server what whoever dials us sees
/// @param authority the `ca_file`; null needs `insecure`
/// @param revocations lists of certificates that the authorities have revoked
/// @param insecure accept any peer; ignored when there is an `authority`
/// @param client turns mutual TLS on in both directions; needs an `authority`
public record TlsFiles(
    KeyFiles server,
    @Nullable Path authority,
    List<Path> revocations,
    boolean insecure,
    @Nullable KeyFiles client) {
  public TlsFiles {
    revocations = List.copyOf(revocations);
  }

  /// Each of them.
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

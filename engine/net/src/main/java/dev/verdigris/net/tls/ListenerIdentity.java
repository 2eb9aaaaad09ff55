package dev.verdigris.net.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// The certificate that a TCP listener presents, and the CAs of its clients.
///
/// @param authorities empty if the listener requests no client certificates
public record ListenerIdentity(
    Credentials own, List<X509Certificate> authorities, Revocations revocations) {
  public ListenerIdentity {
    authorities = List.copyOf(authorities);
  }

  /// @param caFile a file, or a directory of them; null to request no client certificates
  /// @throws TlsException if a file cannot be used
  public static ListenerIdentity load(KeyFiles own, @Nullable Path caFile, List<Path> crlFiles)
      throws TlsException {
    var credentials = Credentials.load(own);
    if (caFile == null) {
      return new ListenerIdentity(credentials, List.of(), Revocations.NONE);
    }
    var revocations = Revocations.load(crlFiles);
    return new ListenerIdentity(
        credentials, revocations.authorities(TrustStores.read(caFile), caFile), revocations);
  }

  /// Returns the validator of client certificates, or null if none are requested.
  public @Nullable X509ExtendedTrustManager clientTrustManager() {
    return authorities.isEmpty() ? null : new ChainTrustManager(authorities, revocations);
  }

  /// Returns the certificates whose expiry locks clients out, starting with the listener's own.
  public List<X509Certificate> certificates() {
    return Stream.concat(own.leafAndIssuer().stream(), authorities.stream()).distinct().toList();
  }
}

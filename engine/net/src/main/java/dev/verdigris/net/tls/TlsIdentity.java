package dev.verdigris.net.tls;

import dev.verdigris.net.tls.TlsException.Code;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a node shows its peers and what it expects of them.
///
/// @param server shown to whoever dials us
/// @param authorities peers' certificates must chain to one of these; empty means that any
///     certificate is accepted: traffic is encrypted, but peers are not authenticated
/// @param revocations certificates that are refused though an authority has signed them
/// @param client shown to whom we dial; if present, whoever dials us must show one as well
public record TlsIdentity(
    Credentials server,
    List<X509Certificate> authorities,
    Revocations revocations,
    @Nullable Credentials client) {
  public TlsIdentity {
    authorities = List.copyOf(authorities);
    if (client != null && authorities.isEmpty()) {
      throw new IllegalArgumentException("client certificates need an authority to check them");
    }
  }

  /// One of whose authorities no list of revoked certificates is known.
  public TlsIdentity(
      Credentials server, List<X509Certificate> authorities, @Nullable Credentials client) {
    this(server, authorities, Revocations.NONE, client);
  }

  /// Reads the identity that `[gossip.tls]` describes.
  ///
  /// @throws TlsException if a file cannot be used or the settings contradict each other
  public static TlsIdentity load(TlsFiles files) throws TlsException {
    Path authority = files.authority();
    if (authority == null && !files.insecure()) {
      throw new TlsException(
          Code.CONFIGURATION,
          "gossip.tls.ca_file is missing: name one, " + "or accept any peer with insecure = true");
    }
    if (authority == null && files.client() != null) {
      throw new TlsException(
          Code.CONFIGURATION,
          "gossip.tls.client needs gossip.tls.ca_file to check the peers' certificates");
    }
    var revocations = Revocations.load(files.revocations());
    return new TlsIdentity(
        Credentials.load(files.server()),
        authority == null ? List.of() : revocations.authorities(authority),
        revocations,
        files.client() == null ? null : Credentials.load(files.client()));
  }

  /// A key pair that lives as long as this process, for `gossip.plaintext = true`.
  ///
  /// Traffic stays encrypted, against a listener but not against an impostor.
  public static TlsIdentity throwAway() {
    return new TlsIdentity(CertificateAuthority.throwAway(Instant.now()), List.of(), null);
  }

  /// All that peers look at and that expires one day, each once: our own certificates and the
  /// authorities'.
  public List<X509Certificate> certificates() {
    var all = new LinkedHashSet<>(List.of(server.certificate()));
    if (client != null) {
      all.add(client.certificate());
    }
    all.addAll(authorities);
    return List.copyOf(all);
  }

  /// Whether the peers we dial must prove who they are. If not, say so once in the log.
  public boolean authenticatesPeers() {
    return !authorities.isEmpty();
  }

  /// Whether peers that dial us must show a certificate.
  public boolean requiresClientCertificates() {
    return client != null;
  }
}

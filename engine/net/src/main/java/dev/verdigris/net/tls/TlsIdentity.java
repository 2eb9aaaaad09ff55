package dev.verdigris.net.tls;

import dev.verdigris.net.tls.TlsException.Code;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The certificates that a node presents to its peers, and the CAs that it trusts.
///
/// @param server presented on inbound connections
/// @param authorities the certificates of peers must chain to one of these CAs. If the list is
///     empty, any certificate is accepted: traffic is encrypted, but peers are not authenticated
/// @param revocations certificates that are rejected although a trusted CA signed them
/// @param client presented on outbound connections; if set, inbound connections must present a
///     certificate too
public record TlsIdentity(
    Credentials server,
    List<X509Certificate> authorities,
    Revocations revocations,
    @Nullable Credentials client) {
  public TlsIdentity {
    authorities = List.copyOf(authorities);
    if (client != null && authorities.isEmpty()) {
      throw new IllegalArgumentException("client certificates require a CA to verify them");
    }
  }

  /// Creates an identity without revocation lists.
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
          "gossip.tls.ca_file is missing: set it, or accept any peer with insecure = true");
    }
    if (authority == null && files.client() != null) {
      throw new TlsException(
          Code.CONFIGURATION,
          "gossip.tls.client needs gossip.tls.ca_file to check the peers' certificates");
    }
    var revocations = Revocations.load(files.revocations());
    Credentials server = Credentials.load(files.server());
    List<X509Certificate> authorities =
        authority == null ? List.of() : revocations.authorities(authority);
    KeyFiles client = files.client();
    if (client == null) {
      return new TlsIdentity(server, authorities, revocations, null);
    }
    return new TlsIdentity(
        server,
        authorities,
        revocations,
        client.equals(files.server()) ? server : Credentials.load(client));
  }

  /// Returns an identity with an ephemeral key pair, for `gossip.plaintext = true`.
  ///
  /// Traffic is still encrypted, which protects against eavesdropping but not impersonation.
  public static TlsIdentity ephemeral() {
    return new TlsIdentity(CertificateAuthority.selfSigned(Instant.now()), List.of(), null);
  }

  /// Returns this identity with further authentic lists, which are in no file.
  public TlsIdentity withRevocations(List<X509CRL> unsaved) {
    var lists = new ArrayList<>(revocations.lists());
    unsaved.forEach(
        each -> lists.add(new Revocations.RevocationList(Path.of("an unsaved list"), each)));
    return new TlsIdentity(server, authorities, new Revocations(lists), client);
  }

  /// Returns, without duplicates, all certificates whose expiry matters to peers: this node's and
  /// the CAs'.
  public List<X509Certificate> certificates() {
    var all = new LinkedHashSet<>(server.leafAndIssuer());
    if (client != null) {
      all.addAll(client.leafAndIssuer());
    }
    all.addAll(authorities);
    return List.copyOf(all);
  }

  /// Returns whether servers are authenticated on outbound connections. If not, the caller should
  /// log that once.
  public boolean authenticatesPeers() {
    return !authorities.isEmpty();
  }

  /// Returns whether inbound connections must present a certificate.
  public boolean requiresClientCertificates() {
    return client != null;
  }
}

package dev.verdigris.net.tls;

import dev.verdigris.net.tls.TlsException.Code;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The certificate revocation lists (CRLs) of the trusted CAs (RFC 5280 section 5).
///
/// An expired CRL still applies: certificates on it are rejected and all others are accepted.
/// Otherwise one CRL that expired on all hosts would partition the whole cluster. The node reports
/// the expiry instead.
public record Revocations(List<RevocationList> lists) {
  public static final Revocations NONE = new Revocations(List.of());

  /// A larger CRL is rejected. 32 MiB is enough for a million certificates.
  static final int LIST_BYTES_MAX = 32 << 20;

  /// The OID of the extension that marks a delta CRL.
  private static final String DELTA = "2.5.29.27";

  /// @param file the file that contains the CRL
  /// @param nodeId see [NodeSubject#idRevokedBy]. Any signer may revoke a node, whichever issued its
  ///     certificate. The signature of such a list is checked before it is stored, and not again
  public record RevocationList(Path file, X509CRL content, @Nullable String nodeId) {
    public RevocationList(Path file, X509CRL content) {
      this(file, content, NodeSubject.idRevokedBy(content).orElse(null));
    }

    /// Returns the CRL's `nextUpdate` time, or null if it has none.
    public @Nullable Instant nextUpdate() {
      Date next = content.getNextUpdate();
      return next == null ? null : next.toInstant();
    }

    /// Returns whether the CRL is overdue for renewal. That of a node is discarded instead.
    public boolean isExpired(Instant now) {
      Instant nextUpdate = nextUpdate();
      return nodeId == null && nextUpdate != null && nextUpdate.isBefore(now);
    }

    private boolean isSignedBy(X509Certificate authority) {
      try {
        content.verify(authority.getPublicKey());
        return true;
      } catch (GeneralSecurityException _) {
        return false;
      }
    }
  }

  public Revocations {
    lists = List.copyOf(lists);
  }

  /// Reads files that each contain one or more CRLs, as PEM or DER.
  ///
  /// @throws TlsException if a file is unreadable, contains no CRL, or contains a delta CRL
  public static Revocations load(List<Path> files) throws TlsException {
    var lists = new ArrayList<RevocationList>();
    for (Path file : files) {
      for (CRL list : read(file)) {
        var content = (X509CRL) list;
        Set<String> critical = content.getCriticalExtensionOIDs();
        if (critical != null && critical.contains(DELTA)) {
          throw new TlsException(
              Code.FORMAT,
              "the revocation list in " + file + " is a delta CRL; specify the complete list");
        }
        lists.add(new RevocationList(file, content));
      }
    }
    return new Revocations(lists);
  }

  private static Collection<? extends CRL> read(Path file) throws TlsException {
    byte[] content = CertificateFiles.read(file, LIST_BYTES_MAX);
    PemText pem = PemText.of(content);
    var lists = new ArrayList<CRL>();
    try {
      var factory = CertificateFactory.getInstance("X.509");
      if (CertificateFiles.isDer(content)) {
        lists.addAll(factory.generateCRLs(new ByteArrayInputStream(content)));
      }
      for (PemText.Block block : pem.withTypeSuffix("CRL")) {
        lists.addAll(
            factory.generateCRLs(
                new ByteArrayInputStream(block.text().getBytes(StandardCharsets.US_ASCII))));
      }
    } catch (CertificateException | CRLException e) {
      throw new TlsException(Code.FORMAT, "cannot read a revocation list from " + file, e);
    }
    if (lists.isEmpty()) {
      throw new TlsException(
          Code.FORMAT, "no revocation list in " + file + ", which contains " + pem.describe());
    }
    return lists;
  }

  /// Returns the CAs in a file, except those that another of them has revoked.
  ///
  /// @throws TlsException if the file is unreadable, all CAs are revoked, or a CRL is not signed by
  ///     its stated issuer
  public List<X509Certificate> authorities(Path file) throws TlsException {
    return authorities(CertificateFiles.readCertificates(file), file);
  }

  /// @param file where `authorities` were read, for messages
  List<X509Certificate> authorities(List<X509Certificate> authorities, Path file)
      throws TlsException {
    for (RevocationList list : lists) {
      List<X509Certificate> matchingIssuers =
          authorities.stream()
              .filter(authority ->
                  authority
                      .getSubjectX500Principal()
                      .equals(list.content().getIssuerX500Principal()))
              .toList();
      if (list.nodeId() == null
          && !matchingIssuers.isEmpty()
          && matchingIssuers.stream().noneMatch(list::isSignedBy)) {
        throw new TlsException(
            Code.MISMATCH,
            "the revocation list in "
                + list.file()
                + " is not signed by its stated issuer, "
                + list.content().getIssuerX500Principal()
                + " in "
                + file);
      }
    }
    List<X509Certificate> valid =
        authorities.stream()
            .filter(authority -> findRevocation(authority, authorities).isEmpty())
            .toList();
    if (valid.isEmpty()) {
      throw new TlsException(Code.CONFIGURATION, "all CAs in " + file + " are revoked");
    }
    return valid;
  }

  /// Returns a description of the certificate's revocation, or empty if it is not revoked.
  ///
  /// @param issuers the CAs that may have signed the certificate and the CRL
  Optional<String> findRevocation(X509Certificate certificate, List<X509Certificate> issuers) {
    String node = NodeSubject.of(certificate).map(NodeSubject::id).orElse("");
    for (RevocationList list : lists) {
      if (!node.isEmpty() && node.equals(list.nodeId())) {
        return Optional.of(
            "its node was revoked at "
                + list.content().getThisUpdate().toInstant()
                + ", according to "
                + list.file());
      }
      X509CRLEntry entry =
          list.nodeId() == null ? list.content().getRevokedCertificate(certificate) : null;
      if (entry != null && issuers.stream().anyMatch(list::isSignedBy)) {
        return Optional.of(
            "it was revoked at "
                + entry.getRevocationDate().toInstant()
                + (entry.getRevocationReason() == null
                    ? ""
                    : " ("
                        + entry
                            .getRevocationReason()
                            .name()
                            .toLowerCase(Locale.ROOT)
                            .replace('_', ' ')
                        + ")")
                + ", according to "
                + list.file()
                + " serial="
                + certificate.getSerialNumber().toString(16));
      }
    }
    return Optional.empty();
  }
}

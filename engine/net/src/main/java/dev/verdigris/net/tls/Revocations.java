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

/// The certificates that authorities have revoked, as their lists say (RFC 5280 section 5).
///
/// A list whose time is over still counts: whom it names is refused, and whoever is not on it is
/// let in. Else one that is late on all hosts would part the whole cluster. That it is late is
/// said instead.
public record Revocations(List<RevocationList> lists) {
  public static final Revocations NONE = new Revocations(List.of());

  /// A list larger than this is refused. 32 MiB name a million certificates.
  static final int LIST_BYTES_MAX = 32 << 20;

  /// Of a list that says only what has changed since another.
  private static final String DELTA = "2.5.29.27";

  /// @param file where it stands
  public record RevocationList(Path file, X509CRL content) {
    /// Until when the authority wanted to make another one; null if it does not say.
    public @Nullable Instant renewal() {
      Date next = content.getNextUpdate();
      return next == null ? null : next.toInstant();
    }

    public boolean isLate(Instant now) {
      Instant renewal = renewal();
      return renewal != null && renewal.isBefore(now);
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

  /// Reads files of which each holds one list or more, PEM or DER.
  ///
  /// @throws TlsException if a file is unreadable or holds none, or one that is not whole
  public static Revocations load(List<Path> files) throws TlsException {
    var lists = new ArrayList<RevocationList>();
    for (Path file : files) {
      for (CRL list : read(file)) {
        var content = (X509CRL) list;
        Set<String> critical = content.getCriticalExtensionOIDs();
        if (critical != null && critical.contains(DELTA)) {
          throw new TlsException(
              Code.FORMAT,
              "the revocation list in "
                  + file
                  + " holds changes only (a delta CRL): name the whole list");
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
      for (PemText.Block block : pem.ending("CRL")) {
        lists.addAll(
            factory.generateCRLs(
                new ByteArrayInputStream(block.text().getBytes(StandardCharsets.US_ASCII))));
      }
    } catch (CertificateException | CRLException e) {
      throw new TlsException(Code.FORMAT, "cannot read a revocation list from " + file, e);
    }
    if (lists.isEmpty()) {
      throw new TlsException(
          Code.FORMAT, "no revocation list in " + file + ", which holds " + pem.described());
    }
    return lists;
  }

  /// The authorities in a file that no other of them has revoked.
  ///
  /// @throws TlsException if the file is unreadable or none is left, or a list names an authority
  ///     that has not signed it
  public List<X509Certificate> authorities(Path file) throws TlsException {
    List<X509Certificate> authorities = CertificateFiles.readCertificates(file);
    for (RevocationList list : lists) {
      List<X509Certificate> named =
          authorities.stream()
              .filter(
                  authority ->
                      authority
                          .getSubjectX500Principal()
                          .equals(list.content().getIssuerX500Principal()))
              .toList();
      if (!named.isEmpty() && named.stream().noneMatch(list::isSignedBy)) {
        throw new TlsException(
            Code.MISMATCH,
            "the revocation list in "
                + list.file()
                + " is not signed by the authority that it names, "
                + list.content().getIssuerX500Principal()
                + " in "
                + file);
      }
    }
    List<X509Certificate> valid =
        authorities.stream()
            .filter(authority -> against(authority, authorities).isEmpty())
            .toList();
    if (valid.isEmpty()) {
      throw new TlsException(Code.CONFIGURATION, "all authorities in " + file + " are revoked");
    }
    return valid;
  }

  /// What says that a certificate is revoked, for people; empty if nothing does.
  ///
  /// @param issuers who may have signed it and the list
  Optional<String> against(X509Certificate certificate, List<X509Certificate> issuers) {
    for (RevocationList list : lists) {
      X509CRLEntry entry = list.content().getRevokedCertificate(certificate);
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
                + ", says "
                + list.file()
                + " serial="
                + certificate.getSerialNumber().toString(16));
      }
    }
    return Optional.empty();
  }
}

package dev.verdigris.pki;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.TlsException;
import java.nio.file.Files;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/// Creates the keys and certificates of a new node. Each private key is generated on the host that
/// uses it, and is never sent.
public final class Enrollment {
  static final Duration AUTHORITY_LIFETIME = Duration.ofDays(20 * 365);

  private Enrollment() {}

  /// Creates a CA and the first node's certificate in an existing directory, and returns a token for
  /// further nodes. They reach the signer on the TCP port with the number of its gossip port.
  public static JoinToken init(PkiFiles files, Applicant first, TokenLimits limits)
      throws PkiException, TlsException {
    Instant now = Instant.now();
    var authority = CertificateAuthority.create(now, AUTHORITY_LIFETIME);
    authority
        .credentials()
        .save(files.authority(), files.authorityKey(), CertificateFiles.Existing.FAIL);
    CertificateFiles.writeRevocations(
        files.revocations(), authority.issuingFor(AUTHORITY_LIFETIME).revoke(null, List.of(), now));
    var signer = new Signer(files, RevocationStore.open(files), InstantSource.system());
    KeyPair keys = CertificateAuthority.newKeys();
    Grant grant = signer.admitSelf(first, keys.getPublic());
    CertificateFiles.writeCertificateAndKey(files.node(), grant.certificate(), keys.getPrivate());
    return signer.createToken(first.endpoint(), limits);
  }

  /// Returns the name and host in a node's present certificate.
  public static Applicant applicantOf(PkiFiles files, int gossipPort)
      throws PkiException, TlsException {
    X509Certificate certificate = CertificateFiles.readCertificates(files.node()).getFirst();
    NodeSubject subject =
        NodeSubject.of(certificate)
            .orElseThrow(
                () -> new PkiException(files.node() + " is not the certificate of a joined node"));
    return new Applicant(subject.name(), Endpoint.of(CertificateNames.of(certificate), gossipPort));
  }

  /// Obtains a certificate from the signer, stores it in an existing directory, and returns the
  /// bootstrap peers. Nothing is written if the signer rejects the request.
  public static List<Endpoint> join(PkiFiles files, Applicant applicant, JoinToken token)
      throws PkiException, TlsException {
    if (Files.exists(files.authority())
        && !Digests.pin(files.loadAuthority()).equals(token.pin())) {
      throw new PkiException(
          "the token belongs to another cluster than "
              + files.authority()
              + "; to move this host and its data to that cluster, delete "
              + files.directory());
    }
    KeyPair keys = CertificateAuthority.newKeys();
    SignerClient.Response response =
        SignerClient.send(
            token.signer(),
            token.pin(),
            null,
            new SignerProtocol.Request.Join(token.secret(), applicant, keys.getPublic()));
    CertificateFiles.writeCertificates(
        files.authority(), List.of(response.authority()), CertificateFiles.Existing.REPLACE);
    CertificateFiles.writeRevocations(files.revocations(), response.grant().revocations());
    CertificateFiles.writeCertificateAndKey(
        files.node(), response.grant().certificate(), keys.getPrivate());
    return response.grant().peers();
  }
}

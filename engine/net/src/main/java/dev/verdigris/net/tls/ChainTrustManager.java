package dev.verdigris.net.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.bouncycastle.asn1.x509.KeyPurposeId;

/// Validates every certificate of a chain, including the trusted CA. Thread-safe.
final class ChainTrustManager extends X509ExtendedTrustManager {
  /// A call of a trust manager.
  interface Check {
    void run() throws CertificateException;
  }

  private final X509ExtendedTrustManager clients;
  private final X509ExtendedTrustManager servers;

  /// @param authorities not empty
  ChainTrustManager(List<X509Certificate> authorities, Revocations revocations) {
    clients = create(authorities, revocations, KeyPurposeId.id_kp_clientAuth);
    servers = create(authorities, revocations, KeyPurposeId.id_kp_serverAuth);
  }

  private static X509ExtendedTrustManager create(
      List<X509Certificate> authorities, Revocations revocations, KeyPurposeId purpose) {
    Set<TrustAnchor> anchors =
        authorities.stream().map(each -> new TrustAnchor(each, null)).collect(Collectors.toSet());
    try {
      var parameters = new PKIXBuilderParameters(anchors, null);
      parameters.setRevocationEnabled(false); // RevocationCheck replaces it
      parameters.addCertPathChecker(new RevocationCheck(revocations, authorities));
      parameters.addCertPathChecker(new AuthorityCheck(authorities, purpose));
      var factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(new CertPathTrustManagerParameters(parameters));
      return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK cannot check certificates", e);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    validate(chain, () -> clients.checkClientTrusted(chain, type));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    validate(chain, () -> clients.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    validate(chain, () -> clients.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    validate(chain, () -> servers.checkServerTrusted(chain, type));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    validate(chain, () -> servers.checkServerTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    validate(chain, () -> servers.checkServerTrusted(chain, type, engine));
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return clients.getAcceptedIssuers();
  }

  private static void validate(X509Certificate[] chain, Check check)
      throws RejectedCertificateException {
    try {
      check.run();
      chain[0].checkValidity(); // The JDK skips this for a certificate that is itself trusted.
    } catch (CertificateException reason) {
      throw new RejectedCertificateException(chain[0], reason);
    }
  }
}

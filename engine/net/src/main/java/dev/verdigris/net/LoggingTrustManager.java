package dev.verdigris.net;

import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.net.tls.TlsIdentity;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;

/// Checks others' certificates against the authorities, and logs what is wrong with one: TLS tells
/// either side no more than that it was refused. Any thread.
public final class LoggingTrustManager extends X509ExtendedTrustManager {
  private static final String REFUSED = "transport.certificate-refused ";

  private final X509ExtendedTrustManager judge;
  private final ThrottledLog log;

  private LoggingTrustManager(X509ExtendedTrustManager judge, ThrottledLog log) {
    this.judge = judge;
    this.log = log;
  }

  /// For a node's peers.
  LoggingTrustManager(TlsIdentity own, ThrottledLog log) {
    this(CertificateValidator.judge(own.authorities(), own.revocations()), log);
  }

  /// For clients over TCP.
  public static LoggingTrustManager ofClients(
      List<X509Certificate> authorities, Revocations revocations) {
    return new LoggingTrustManager(
        CertificateValidator.judge(authorities, revocations), new ThrottledLog());
  }

  private interface Check {
    void run() throws CertificateException;
  }

  /// @param whose what the log says before the certificate
  private void explain(X509Certificate[] chain, String whose, Check check)
      throws CertificateException {
    try {
      check.run();
    } catch (CertificateException refused) {
      log.warn(
          whose
              + " subject="
              + chain[0].getSubjectX500Principal()
              + " issuer="
              + chain[0].getIssuerX500Principal()
              + ": "
              + CertificateValidator.words(refused, Instant.now()));
      throw refused;
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    SSLSession session = engine.getHandshakeSession();
    String peer = session.getPeerHost() + ":" + session.getPeerPort();
    explain(chain, REFUSED + "to=" + peer, () -> judge.checkServerTrusted(chain, type, engine));
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    explain(
        chain,
        REFUSED + "of a peer that dialled us",
        () -> judge.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    judge.checkServerTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    explain(
        chain,
        "certificate-refused of a client from=" + socket.getInetAddress().getHostAddress(),
        () -> judge.checkClientTrusted(chain, type, socket));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    judge.checkServerTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    judge.checkClientTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return judge.getAcceptedIssuers();
  }
}

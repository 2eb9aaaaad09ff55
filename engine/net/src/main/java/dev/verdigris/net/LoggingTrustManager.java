package dev.verdigris.net;

import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.TlsIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;

/// Validates peer certificates against the trusted CAs and logs why one is rejected, because TLS
/// reports no reason to either side. Thread-safe.
final class LoggingTrustManager extends X509ExtendedTrustManager {
  static final String REJECTED = "transport.certificate-refused ";

  private final X509ExtendedTrustManager delegate;
  private final ThrottledLog log;
  private final Consumer<InetSocketAddress> onRejectedServer;

  LoggingTrustManager(TlsIdentity identity, TransportContext context) {
    this.delegate =
        CertificateValidator.trustManager(identity.authorities(), identity.revocations());
    this.log = context.log();
    this.onRejectedServer = context.trust()::recordRejected;
  }

  private interface Check {
    void run() throws CertificateException;
  }

  /// @param logPrefix the start of the log line
  private void checkAndLog(X509Certificate[] chain, String logPrefix, Check check)
      throws CertificateException {
    try {
      check.run();
    } catch (CertificateException rejection) {
      log.warn(
          logPrefix
              + " subject="
              + chain[0].getSubjectX500Principal()
              + " issuer="
              + chain[0].getIssuerX500Principal()
              + " reason="
              + CertificateValidator.describeRejection(rejection, Instant.now()));
      throw rejection;
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    SSLSession session = engine.getHandshakeSession();
    String peer = session.getPeerHost() + ":" + session.getPeerPort();
    InetAddress host = InetAddress.ofLiteral(session.getPeerHost());
    CertificateNames names = CertificateNames.of(chain[0]);
    checkAndLog(
        chain,
        REJECTED + "to=" + peer,
        () -> {
          try {
            if (names.addresses().contains(host) || !names.dnsNames().isEmpty()) {
              // A DNS query blocks, so OutboundConnection checks DNS names before it sends. With
              // the
              // engine, the JDK would compare the address again, and first parse all public CAs.
              delegate.checkServerTrusted(chain, type);
            } else {
              delegate.checkServerTrusted(chain, type, engine); // rejects the address
            }
          } catch (CertificateException rejection) {
            onRejectedServer.accept(new InetSocketAddress(host, session.getPeerPort()));
            throw rejection;
          }
        });
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkAndLog(
        chain,
        REJECTED + "direction=inbound",
        () -> delegate.checkClientTrusted(chain, type, engine));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    delegate.checkServerTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    delegate.checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    delegate.checkServerTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    delegate.checkClientTrusted(chain, type);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return delegate.getAcceptedIssuers();
  }
}

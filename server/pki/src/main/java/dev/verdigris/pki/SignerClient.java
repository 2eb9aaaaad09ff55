package dev.verdigris.pki;

import dev.verdigris.net.tls.Credentials;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Sends one request to the signer. Nothing is sent before the signer has been authenticated.
final class SignerClient {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// @param authority the CA's certificate, whose key matches the pin
  record Response(X509Certificate authority, Grant grant) {}

  private SignerClient() {}

  /// @param pin the hash of the CA's public key
  /// @param own the credentials of the node that renews; null for a new node
  static Response send(
      Endpoint signer, String pin, @Nullable Credentials own, SignerProtocol.Request request)
      throws PkiException {
    var socket = new Socket(Proxy.NO_PROXY);
    try (var _ = new SocketDeadline(socket, TIMEOUT)) {
      socket.connect(
          new InetSocketAddress(signer.host(), signer.port()), (int) CONNECT_TIMEOUT.toMillis());
      var tls =
          (SSLSocket)
              SignerProtocol.tls(own, new PinnedSigner(pin))
                  .getSocketFactory()
                  .createSocket(socket, null, signer.port(), true);
      tls.setEnabledProtocols(new String[] {"TLSv1.3"});
      tls.startHandshake();
      SignerProtocol.writeRequest(
          new DataOutputStream(new BufferedOutputStream(tls.getOutputStream())), request);
      Grant grant = SignerProtocol.readGrant(new DataInputStream(tls.getInputStream()));
      return new Response((X509Certificate) tls.getSession().getPeerCertificates()[1], grant);
    } catch (IOException | GeneralSecurityException failure) {
      throw new PkiException(
          failure.getCause() instanceof CertificateException rejection
              ? "cannot trust the server at " + signer + ": " + rejection.getMessage()
              : "no response from the signer at "
                  + signer
                  + " ("
                  + (failure instanceof UnknownHostException
                      ? "unknown host"
                      : failure.getMessage())
                  + "); check that it is running and that TCP traffic to that port is allowed",
          failure);
    }
  }

  /// Accepts only the certificate that the pinned CA has issued to the signer. A node's certificate
  /// is not enough, or any member could collect tokens.
  private record PinnedSigner(String pin) implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      if (chain.length != 2
          || !Digests.pin(chain[1]).equals(pin)
          || !isSignedBy(chain[0], chain[1])
          || !isSignedBy(chain[1], chain[1])
          || !chain[0].getSubjectX500Principal().getName().equals("CN=" + Signer.SERVICE_NAME)) {
        throw new CertificateException("it is not the signer of this cluster's CA");
      }
      try {
        chain[0].checkValidity();
      } catch (CertificateException outOfDate) {
        throw new CertificateException(
            "its certificate is not valid at " + Instant.now() + "; check the clocks of both hosts",
            outOfDate);
      }
    }

    private static boolean isSignedBy(X509Certificate certificate, X509Certificate authority) {
      try {
        certificate.verify(authority.getPublicKey());
        return true;
      } catch (GeneralSecurityException _) {
        return false;
      }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("this is a client");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}

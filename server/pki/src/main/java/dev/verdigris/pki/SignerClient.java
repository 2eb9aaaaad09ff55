package dev.verdigris.pki;

import dev.verdigris.net.FailureReason;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.pki.PkiException.Kind;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.function.Predicate;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Sends a request to the first signer that grants it. Nothing is sent to a server before it has been
/// authenticated as a signer. An address may be that of a member, which [relays][SignerRelay].
///
/// @param roots the roots that a node trusts
/// @param pin for a new node, the hash of the root's public key; otherwise empty
/// @param own the node's credentials; null for a new node
/// @param isRevoked tests the ID of a signer's node
record SignerClient(
    List<X509Certificate> roots,
    String pin,
    @Nullable Credentials own,
    Predicate<String> isRevoked) {
  /// One request is tried at no more addresses than this.
  private static final int ADDRESSES_MAX = 16;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /// @param signer the one that granted the request
  /// @param address the one of its addresses that has responded
  record Response(Endpoint signer, Endpoint address, Grant grant) {}

  /// Returns a client for a host that is not a node yet.
  static SignerClient of(JoinToken token) {
    return new SignerClient(List.of(), token.pin(), null, _ -> false);
  }

  /// Tries the signers in order, and each address of a DNS name.
  Response send(List<Endpoint> signers, SignerProtocol.Request request) throws PkiException {
    var reported =
        new PkiException(
            Kind.UNREACHABLE,
            signers.isEmpty()
                ? "this node knows no other signer"
                : "no response from a signer at " + signers.getFirst() + " (unknown host)",
            null);
    var tried = new HashSet<Endpoint>();
    PkiException untrusted = null;
    for (Endpoint signer : signers) {
      for (Endpoint address : signer.resolve()) {
        if (tried.size() < ADDRESSES_MAX && tried.add(address)) {
          try {
            return new Response(signer, address, send(address, request));
          } catch (PkiException failure) {
            if (untrusted == null && failure.kind() == Kind.UNTRUSTED) {
              untrusted = failure;
            }
            if (tried.size() == 1 || failure.kind().compareTo(reported.kind()) > 0) {
              reported = failure;
            }
          }
        }
      }
    }
    if (untrusted != null && reported.kind() == Kind.UNREACHABLE) {
      throw new PkiException(
          Kind.UNREACHABLE_OR_UNTRUSTED,
          untrusted.getMessage() + ". Also, " + reported.getMessage(),
          reported);
    }
    throw reported;
  }

  private Grant send(Endpoint signer, SignerProtocol.Request request) throws PkiException {
    var socket = new Socket(Proxy.NO_PROXY);
    try (var _ = new SocketDeadline(socket, TIMEOUT)) {
      socket.connect(
          new InetSocketAddress(signer.host(), signer.port()), (int) CONNECT_TIMEOUT.toMillis());
      var tls =
          (SSLSocket)
              SignerProtocol.tls(own, new PinnedSigner())
                  .getSocketFactory()
                  .createSocket(socket, null, signer.port(), true);
      SSLParameters parameters = tls.getSSLParameters();
      parameters.setProtocols(new String[] {"TLSv1.3"});
      parameters.setApplicationProtocols(new String[] {SignerProtocol.CURRENT});
      tls.setSSLParameters(parameters);
      tls.startHandshake();
      var chain = tls.getSession().getPeerCertificates();
      requireValidNow((X509Certificate) chain[0], signer);
      SignerProtocol.requireCurrent(tls, "the signer at " + signer);
      SignerProtocol.writeRequest(
          new DataOutputStream(new BufferedOutputStream(tls.getOutputStream())), request);
      Grant grant = SignerProtocol.readGrant(new DataInputStream(tls.getInputStream()));
      if (!grant.chain().isEmpty()) {
        requireValidNow(grant.chain().getFirst(), signer);
      }
      return grant;
    } catch (IOException | GeneralSecurityException failure) {
      if (failure.getCause() instanceof CertificateException rejection) {
        throw new PkiException(
            Kind.UNTRUSTED,
            "cannot trust the server at " + signer + ": " + rejection.getMessage(),
            failure);
      }
      throw new PkiException(
          Kind.UNREACHABLE,
          "no response from a signer at "
              + signer
              + " ("
              + FailureReason.of(failure)
              + "); check that a member runs there, that TCP traffic to that port is allowed, and"
              + " that `verdigris ca status` shows a signer that is up",
          failure);
    }
  }

  private static void requireValidNow(X509Certificate certificate, Endpoint signer)
      throws PkiException {
    try {
      certificate.checkValidity();
    } catch (CertificateException outOfDate) {
      throw new PkiException(
          Kind.DEFERRED,
          "the certificates of the signer at "
              + signer
              + " are not valid at "
              + Instant.now()
              + "; check the clocks of both hosts",
          outOfDate);
    }
  }

  /// Accepts only a certificate with the signers' reserved name under a pinned root. A node's
  /// certificate is not enough, or any member could collect tokens.
  private final class PinnedSigner implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] presented, String type)
        throws CertificateException {
      List<X509Certificate> chain = List.of(presented);
      List<X509Certificate> pinned =
          chain.stream().filter(each -> Digests.pin(each).equals(pin)).toList();
      if (chain.size() < 2
          || Chains.rootOf(chain, Chains.concat(roots, pinned)).isEmpty()
          || !Chains.nameOf(chain.getFirst()).equals(Signer.SERVICE_NAME)) {
        throw new CertificateException(
            "it is not a signer of this cluster's CA; if the CA was replaced, join with a new"
                + " token");
      }
      if (SigningKeys.ownerOf(chain.get(1)).filter(isRevoked).isPresent()) {
        throw new CertificateException("that signer was revoked");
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

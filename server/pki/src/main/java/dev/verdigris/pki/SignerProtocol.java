package dev.verdigris.pki;

import dev.verdigris.net.SingleCertKeyManager;
import dev.verdigris.net.tls.Credentials;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// The messages between a node and the signer: one request and one response per TLS connection.
/// `docs/internals/wire.md` describes them.
final class SignerProtocol {
  sealed interface Request {
    record Join(String secret, Applicant applicant, PublicKey key) implements Request {}

    /// The connection's client certificate identifies the node.
    record Renew(int port, PublicKey key) implements Request {}

    /// Asks whether the node with the connection's client certificate was revoked.
    record Status() implements Request {}
  }

  private static final int JOIN = 1;
  private static final int RENEW = 2;
  private static final int STATUS = 3;
  private static final int KEY_BITS = 384;

  private SignerProtocol() {}

  /// Returns a TLS 1.3 context.
  ///
  /// @param own null to present no certificate
  static SSLContext tls(@Nullable Credentials own, TrustManager trust) {
    try {
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      context.init(
          own == null ? new KeyManager[0] : new KeyManager[] {new SingleCertKeyManager(own)},
          new TrustManager[] {trust},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has TLS 1.3", e);
    }
  }

  static void writeRequest(DataOutputStream out, Request request) throws IOException {
    switch (request) {
      case Request.Join(String secret, Applicant applicant, PublicKey key) -> {
        out.writeByte(JOIN);
        out.writeUTF(secret);
        out.writeUTF(applicant.name());
        out.writeUTF(applicant.endpoint().toString());
        writeBytes(out, key.getEncoded());
      }
      case Request.Renew(int port, PublicKey key) -> {
        out.writeByte(RENEW);
        out.writeShort(port);
        writeBytes(out, key.getEncoded());
      }
      case Request.Status _ -> out.writeByte(STATUS);
    }
    out.flush();
  }

  /// @throws PkiException if the request is malformed; the message quotes none of it
  static Request readRequest(DataInputStream in) throws IOException, PkiException {
    try {
      return switch (in.readUnsignedByte()) {
        case JOIN ->
            new Request.Join(
                in.readUTF(),
                new Applicant(in.readUTF(), Endpoint.parse(in.readUTF())),
                readKey(in));
        case RENEW ->
            new Request.Renew(
                new Endpoint("localhost", in.readUnsignedShort()).port(), readKey(in));
        case STATUS -> new Request.Status();
        default ->
            throw new PkiException("the signer does not know this kind of request; upgrade it");
      };
    } catch (IllegalArgumentException | GeneralSecurityException invalid) {
      throw new PkiException("the request has an invalid name, address or key", invalid);
    }
  }

  private static PublicKey readKey(DataInputStream in)
      throws IOException, GeneralSecurityException {
    var key =
        (ECPublicKey)
            KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(readBytes(in)));
    if (key.getParams().getOrder().bitLength() != KEY_BITS) {
      throw new IllegalArgumentException("not a P-384 key");
    }
    return key;
  }

  static void writeRejection(DataOutputStream out, String reason) throws IOException {
    out.writeBoolean(false);
    out.writeUTF(reason);
    out.flush();
  }

  static void writeGrant(DataOutputStream out, Grant grant)
      throws IOException, GeneralSecurityException {
    out.writeBoolean(true);
    writeBytes(out, grant.certificate().getEncoded());
    out.writeShort(grant.revocations().size());
    for (X509CRL list : grant.revocations()) {
      writeBytes(out, list.getEncoded());
    }
    out.writeShort(grant.peers().size());
    for (Endpoint peer : grant.peers()) {
      out.writeUTF(peer.toString());
    }
    out.flush();
  }

  /// @throws PkiException if the signer rejected the request
  static Grant readGrant(DataInputStream in)
      throws IOException, GeneralSecurityException, PkiException {
    if (!in.readBoolean()) {
      throw new PkiException("the signer rejected the request: " + in.readUTF());
    }
    var certificate =
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(readBytes(in)));
    var lists = new ArrayList<X509CRL>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      lists.add(revocationList(readBytes(in)));
    }
    var peers = new ArrayList<Endpoint>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      peers.add(Endpoint.parse(in.readUTF()));
    }
    return new Grant(certificate, lists, peers);
  }

  static X509CRL revocationList(byte[] encoded) throws GeneralSecurityException {
    return (X509CRL)
        CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(encoded));
  }

  private static void writeBytes(DataOutputStream out, byte[] bytes) throws IOException {
    out.writeShort(bytes.length);
    out.write(bytes);
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    var bytes = new byte[in.readUnsignedShort()];
    in.readFully(bytes);
    return bytes;
  }
}

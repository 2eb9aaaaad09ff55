package dev.verdigris.pki;

import dev.verdigris.net.FailureReason;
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
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// The messages between a node and a signer: one request and one response per TLS connection.
/// `docs/internals/wire.md` describes them.
final class SignerProtocol {
  /// The ALPN name of the protocol. Version 0.2.0 sends none, and shares only the form of a rejection.
  static final String CURRENT = "verdigris-signer/2";

  /// Except in a join, the connection's client certificate identifies the node.
  sealed interface Request {
    /// @param signerKey is certified as an intermediate CA if the token allows it
    record Join(String secret, Applicant applicant, PublicKey key, PublicKey signerKey)
        implements Request {}

    record Renew(int port, PublicKey key) implements Request {}

    /// Asks for the CA's rotations, and whether the node was revoked.
    record Status() implements Request {}

    /// Asks for an intermediate certificate.
    ///
    /// @param secret that of a signer token, or empty
    /// @param proof without a token, a statement signed by the node's previous intermediate
    record Promote(String secret, String proof, PublicKey key) implements Request {}

    record Revoke(String nameOrId) implements Request {}
  }

  private static final int JOIN = 1;
  private static final int RENEW = 2;
  private static final int STATUS = 3;
  private static final int PROMOTE = 4;
  private static final int REVOKE = 5;
  private static final int REJECTED = 0;
  private static final int GRANTED = 1;
  private static final int DEFERRED = 2;
  private static final Set<Integer> KEY_BITS = Set.of(256, 384);

  private SignerProtocol() {}

  /// @param other the other side, as the subject of the message
  /// @throws PkiException if the handshake has not negotiated [#CURRENT]
  static void requireCurrent(SSLSocket connection, String other) throws PkiException {
    if (!CURRENT.equals(connection.getApplicationProtocol())) {
      throw new PkiException(other + " runs Verdigris 0.2.0; upgrade it first");
    }
  }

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
      case Request.Join join -> {
        out.writeByte(JOIN);
        out.writeUTF(join.secret());
        out.writeUTF(join.applicant().name());
        out.writeUTF(join.applicant().endpoint().toString());
        writeBytes(out, join.key().getEncoded());
        writeBytes(out, join.signerKey().getEncoded());
      }
      case Request.Renew(int port, PublicKey key) -> {
        out.writeByte(RENEW);
        out.writeShort(port);
        writeBytes(out, key.getEncoded());
      }
      case Request.Status _ -> out.writeByte(STATUS);
      case Request.Promote(String secret, String proof, PublicKey key) -> {
        out.writeByte(PROMOTE);
        out.writeUTF(secret);
        out.writeUTF(proof);
        writeBytes(out, key.getEncoded());
      }
      case Request.Revoke(String nameOrId) -> {
        out.writeByte(REVOKE);
        out.writeUTF(nameOrId);
      }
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
                readKey(in),
                readKey(in));
        case PROMOTE -> new Request.Promote(in.readUTF(), in.readUTF(), readKey(in));
        case REVOKE ->
            new Request.Revoke(new Applicant(in.readUTF(), Endpoint.parse("localhost")).name());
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
    if (!KEY_BITS.contains(key.getParams().getOrder().bitLength())) {
      throw new IllegalArgumentException("neither a P-256 nor a P-384 key");
    }
    return key;
  }

  static void writeRejection(DataOutputStream out, Exception rejection) throws IOException {
    boolean isDeferred =
        rejection instanceof PkiException known && known.kind() == PkiException.Kind.DEFERRED;
    out.writeByte(isDeferred ? DEFERRED : REJECTED);
    out.writeUTF(FailureReason.of(rejection));
    out.flush();
  }

  static void writeGrant(DataOutputStream out, Grant grant)
      throws IOException, GeneralSecurityException {
    out.writeByte(GRANTED);
    out.writeUTF(Chains.encode(grant.chain()));
    out.writeShort(grant.revocations().size());
    for (X509CRL list : grant.revocations()) {
      writeBytes(out, list.getEncoded());
    }
    writeStrings(out, grant.peers());

    out.writeUTF(Chains.encode(grant.signerChain()));
    out.writeUTF(Chains.encode(grant.roots()));
    writeStrings(out, grant.rotations());
    out.writeShort(grant.clusterId());
    out.flush();
  }

  /// @throws PkiException if the signer rejected the request
  static Grant readGrant(DataInputStream in)
      throws IOException, GeneralSecurityException, PkiException {
    int outcome = in.readUnsignedByte();
    if (outcome != GRANTED) {
      throw new PkiException(
          outcome == DEFERRED ? PkiException.Kind.DEFERRED : PkiException.Kind.REJECTED,
          "the signer rejected the request: " + in.readUTF(),
          null);
    }
    List<X509Certificate> chain = Chains.decode(in.readUTF());
    var lists = new ArrayList<X509CRL>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      lists.add(revocationList(readBytes(in)));
    }
    List<Endpoint> peers = readStrings(in).stream().map(Endpoint::parse).toList();
    return new Grant(
        chain,
        lists,
        peers,
        Chains.decode(in.readUTF()),
        Chains.decode(in.readUTF()),
        readStrings(in),
        in.readUnsignedShort());
  }

  private static void writeStrings(DataOutputStream out, List<?> values) throws IOException {
    out.writeShort(values.size());
    for (Object value : values) {
      out.writeUTF(value.toString());
    }
  }

  private static List<String> readStrings(DataInputStream in) throws IOException {
    var values = new ArrayList<String>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      values.add(in.readUTF());
    }
    return values;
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

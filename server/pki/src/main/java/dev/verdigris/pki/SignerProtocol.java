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
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// The messages between a node and a signer: one request and one response per TLS connection.
/// `docs/internals/wire.md` describes them.
final class SignerProtocol {
  /// The ALPN name of the current protocol. If either side omits it, both use that of version 0.2.0,
  /// called *legacy* here.
  static final String CURRENT = "verdigris-signer/2";

  /// Except in a join, the connection's client certificate identifies the node.
  sealed interface Request {
    /// @param signerKey is certified as an intermediate CA if the token allows it. It has the curve
    ///     P-384, so a legacy signer gets it instead of `key`
    record Join(String secret, Applicant applicant, PublicKey key, @Nullable PublicKey signerKey)
        implements Request {}

    /// @param legacyKey a P-384 key, which a legacy signer gets instead of `key`
    record Renew(int port, PublicKey key, @Nullable PublicKey legacyKey) implements Request {}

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

  static void writeRequest(DataOutputStream out, Request request, boolean isLegacy)
      throws IOException {
    switch (request) {
      case Request.Join join -> {
        out.writeByte(JOIN);
        out.writeUTF(join.secret());
        out.writeUTF(join.applicant().name());
        out.writeUTF(join.applicant().endpoint().toString());
        if (!isLegacy) {
          writeBytes(out, join.key().getEncoded());
        }
        writeBytes(out, Objects.requireNonNull(join.signerKey()).getEncoded());
      }
      case Request.Renew(int port, PublicKey key, PublicKey legacyKey) -> {
        out.writeByte(RENEW);
        out.writeShort(port);
        writeBytes(out, (isLegacy ? Objects.requireNonNull(legacyKey) : key).getEncoded());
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
  static Request readRequest(DataInputStream in, boolean isLegacy)
      throws IOException, PkiException {
    try {
      return switch (in.readUnsignedByte()) {
        case JOIN ->
            new Request.Join(
                in.readUTF(),
                new Applicant(in.readUTF(), Endpoint.parse(in.readUTF())),
                readKey(in),
                isLegacy ? null : readKey(in));
        case PROMOTE -> new Request.Promote(in.readUTF(), in.readUTF(), readKey(in));
        case REVOKE ->
            new Request.Revoke(new Applicant(in.readUTF(), Endpoint.parse("localhost")).name());
        case RENEW ->
            new Request.Renew(
                new Endpoint("localhost", in.readUnsignedShort()).port(), readKey(in), null);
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

  static void writeRejection(DataOutputStream out, Exception rejection, boolean isLegacy)
      throws IOException {
    boolean isDeferred =
        rejection instanceof PkiException known && known.kind() == PkiException.Kind.DEFERRED;
    out.writeByte(isDeferred && !isLegacy ? DEFERRED : REJECTED);
    out.writeUTF(String.valueOf(rejection.getMessage()));
    out.flush();
  }

  static void writeGrant(DataOutputStream out, Grant grant, boolean isLegacy)
      throws IOException, GeneralSecurityException {
    out.writeByte(GRANTED);
    if (isLegacy) {
      writeBytes(out, grant.chain().getFirst().getEncoded());
    } else {
      out.writeUTF(Chains.encode(grant.chain()));
    }
    out.writeShort(grant.revocations().size());
    for (X509CRL list : grant.revocations()) {
      writeBytes(out, list.getEncoded());
    }
    writeStrings(out, grant.peers());
    if (!isLegacy) {
      out.writeUTF(Chains.encode(grant.signerChain()));
      out.writeUTF(Chains.encode(grant.roots()));
      writeStrings(out, grant.rotations());
      out.writeShort(grant.clusterId());
    }
    out.flush();
  }

  /// @param legacyRoot the CA of a signer that uses the legacy protocol; null for any other signer
  /// @throws PkiException if the signer rejected the request
  static Grant readGrant(DataInputStream in, @Nullable X509Certificate legacyRoot)
      throws IOException, GeneralSecurityException, PkiException {
    int outcome = in.readUnsignedByte();
    if (outcome != GRANTED) {
      throw new PkiException(
          outcome == DEFERRED ? PkiException.Kind.DEFERRED : PkiException.Kind.REJECTED,
          "the signer rejected the request: " + in.readUTF(),
          null);
    }
    List<X509Certificate> chain =
        legacyRoot == null ? Chains.decode(in.readUTF()) : List.of(Chains.parse(readBytes(in)));
    var lists = new ArrayList<X509CRL>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      lists.add(revocationList(readBytes(in)));
    }
    List<Endpoint> peers = readStrings(in).stream().map(Endpoint::parse).toList();
    return legacyRoot != null
        ? new Grant(chain, lists, peers, List.of(), List.of(legacyRoot), List.of(), 0)
        : new Grant(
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

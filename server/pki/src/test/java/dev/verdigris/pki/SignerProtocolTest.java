package dev.verdigris.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.pki.PkiException.Kind;
import dev.verdigris.pki.SignerProtocol.Request;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SignerProtocolTest {
  private static final PublicKey P256 = CertificateAuthority.newLeafKeys().getPublic();
  private static final PublicKey P384 = CertificateAuthority.newKeys().getPublic();
  private static final Applicant WEB = new Applicant("web", Endpoint.parse("[fd00::7]:99"));

  @Test
  void requestsRoundTripUnlessTruncated() throws Exception {
    for (Request request :
        List.of(
            new Request.Join("secret", WEB, P256, P384),
            new Request.Renew(99, P256),
            new Request.Status(),
            new Request.Promote("secret", "proof", P384),
            new Request.Revoke("web"))) {
      byte[] bytes = encode(request);
      assertThat(decode(bytes)).isEqualTo(request);
      assertThatThrownBy(() -> decode(Arrays.copyOf(bytes, bytes.length - 1)))
          .isInstanceOf(EOFException.class);
    }
  }

  @Test
  void invalidRequestIsRejectedWithoutQuotingIt() throws Exception {
    var generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(521);
    for (Request request :
        List.of(
            new Request.Renew(99, generator.generateKeyPair().getPublic()),
            new Request.Renew(
                99, KeyPairGenerator.getInstance("Ed25519").generateKeyPair().getPublic()),
            new Request.Renew(0, P256),
            new Request.Revoke("web\nforged log line"))) {
      assertThatThrownBy(() -> decode(encode(request)))
          .hasMessage("the request has an invalid name, address or key");
    }
    assertThatThrownBy(() -> decode(new byte[] {99})).hasMessageContaining("upgrade it");
  }

  @Test
  void clientLearnsThatARejectionIsTemporary() throws Exception {

    var bytes = new ByteArrayOutputStream();
    SignerProtocol.writeRejection(
        new DataOutputStream(bytes), new PkiException(Kind.DEFERRED, "later", null));
    assertThatThrownBy(() -> SignerProtocol.readGrant(input(bytes.toByteArray())))
        .hasMessageEndingWith("later")
        .matches(failure -> !((PkiException) failure).isRejection());
  }

  @Test
  void adminRequestsRoundTripAndHideTheirSecret() {
    var authority = new PkiRequest.Authority("secret");
    for (PkiRequest request :
        List.of(
            new PkiRequest.CreateToken(Fleet.UNATTENDED, authority),
            new PkiRequest.CreateToken(Fleet.SIGNER, authority),
            new PkiRequest.ListTokens(),
            new PkiRequest.RevokeToken("id"),
            new PkiRequest.ListNodes(),
            new PkiRequest.RevokeNode("web"),
            new PkiRequest.Renew(),
            new PkiRequest.AddSigner(authority),
            new PkiRequest.Rotate(authority),
            new PkiRequest.Status())) {
      assertThat(PkiRequest.fromJson(request.toJson())).isEqualTo(request);
      assertThat(request.toString()).doesNotContain("secret");
    }
    for (Object limits : List.of(Map.of("ttl_secs", 60, "uses", 0), Map.of("uses", 1))) {
      assertThat(PkiRequest.fromJson(Map.of("Pki", Map.of("CreateToken", limits)))).isNull();
    }
  }

  @Test
  void addressThatPeersCannotDialIsRejected() {
    for (String text :
        List.of("", "0.0.0.0", "[::]:1", "224.0.0.1", "a:0", "a:65536", "a b", "a,b")) {
      assertThatThrownBy(() -> Endpoint.parse(text), text)
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThat(Endpoint.parse("fd00::7")).hasToString("[fd00:0:0:0:0:0:0:7]:8787");
  }

  private static byte[] encode(Request request) throws IOException {
    var bytes = new ByteArrayOutputStream();
    SignerProtocol.writeRequest(new DataOutputStream(bytes), request);
    return bytes.toByteArray();
  }

  private static Request decode(byte[] bytes) throws Exception {
    return SignerProtocol.readRequest(input(bytes));
  }

  private static DataInputStream input(byte[] bytes) {
    return new DataInputStream(new ByteArrayInputStream(bytes));
  }
}

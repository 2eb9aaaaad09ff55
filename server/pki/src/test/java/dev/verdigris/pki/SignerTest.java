package dev.verdigris.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateNames;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.NodeSubject;
import dev.verdigris.net.tls.Revocations;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests the signer through its listener, as a joining or renewing host reaches it.
@Timeout(120)
class SignerTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final NodeSubject SELF = new NodeSubject("first", "self");
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @TempDir private Path directory;
  private volatile Duration clockOffset = Duration.ZERO;
  private PkiFiles files;
  private Signer signer;
  private SignerServer server;

  @BeforeEach
  void createCluster() throws Exception {
    files = host("first");
    Enrollment.init(files, applicant("first", 1), new TokenLimits(HOUR, 1));
    startSigner();
  }

  @AfterEach
  void stopSigner() {
    server.close();
  }

  @Test
  void concurrentJoinsDoNotExceedTheLimitAndARestartDoesNotResetIt() throws Exception {
    JoinToken token = token(2);
    var joins = new ArrayList<Callable<List<Endpoint>>>();
    for (int i = 2; i < 7; i++) {
      Applicant applicant = applicant("node-" + i, i);
      joins.add(() -> Enrollment.join(host(applicant.name()), applicant, token));
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(threads.invokeAll(joins))
          .filteredOn(join -> join.state() == Future.State.SUCCESS)
          .hasSize(2);
    }

    server.close();
    startSigner();

    assertRejected(new JoinToken(address(), token.pin(), token.secret()), "is used up");
    assertThat(signer.ledger().nodes()).hasSize(3);
    assertThat(Files.readString(files.ledger())).doesNotContain(token.secret());
  }

  @Test
  void rejectsRevokedUnknownAndExpiredTokens() throws Exception {
    JoinToken revoked = token(5);
    JoinToken expired = token(5);
    signer.revokeToken(revoked.id());
    assertRejected(revoked, "was revoked");
    assertRejected(new JoinToken(address(), expired.pin(), "00"), "the signer rejected");
    clockOffset = HOUR;
    assertRejected(expired, "has expired");
  }

  @Test
  void sendsNoSecretToAServerWithAnotherCa() throws Exception {
    JoinToken token = token(1);
    assertRejected(new JoinToken(address(), "00".repeat(32), token.secret()), "not the signer");
    Enrollment.join(host("second"), applicant("second", 2), token); // the token is still unused
  }

  @Test
  void doesNotMistakeAMemberForTheSigner() throws Exception {
    Credentials member = files.loadNode();
    var own = new Credentials(member.key(), List.of(member.certificate(), files.loadAuthority()));
    var tls =
        SignerProtocol.tls(own, CertificateValidator.trustManager(own.chain(), Revocations.NONE));
    try (var listener =
            tls.getServerSocketFactory().createServerSocket(0, 1, ANY_PORT.getAddress());
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Integer> firstByte =
          threads.submit(
              () -> {
                try (Socket client = listener.accept()) {
                  return client.getInputStream().read();
                }
              });
      JoinToken token = token(1);
      var impostor = new Endpoint("127.0.0.1", listener.getLocalPort());

      assertRejected(new JoinToken(impostor, token.pin(), token.secret()), "not the signer");
      assertThatThrownBy(firstByte::get).hasCauseInstanceOf(IOException.class);
    }
  }

  @Test
  void takenNameDoesNotUseTheToken() throws Exception {
    JoinToken token = token(1);
    assertThatThrownBy(() -> Enrollment.join(host("second"), applicant("FIRST", 2), token))
        .hasMessageContaining("already has the name");
    assertThat(Enrollment.join(host("second"), applicant("second", 2), token))
        .containsExactly(applicant("first", 1).endpoint());
  }

  @Test
  void signerWithoutLedgerRenewsANodeUntilItIsRevoked() throws Exception {
    PkiFiles second = host("second");
    var applicant = new Applicant("second", Endpoint.parse("db2.example"));
    Enrollment.join(second, applicant, token(1));
    Credentials own = second.loadNode();
    server.close();
    Files.delete(files.ledger());
    startSigner();

    X509Certificate renewed = renew(own);
    assertThat(NodeSubject.of(renewed)).isPresent().isEqualTo(NodeSubject.of(own.certificate()));
    assertThat(CertificateNames.of(renewed)).isEqualTo(CertificateNames.of(own.certificate()));
    assertThat(renewed.getPublicKey()).isNotEqualTo(own.certificate().getPublicKey());

    signer.revoke("second", SELF);
    server.close();
    startSigner();

    assertThatThrownBy(() -> renew(own)).hasMessageContaining("second was revoked");
    Enrollment.join(second, applicant, token(1)); // the name is free, and the new identity is valid
    assertThat(RevocationStore.open(second).byNode()).hasSize(1);
    renew(second.loadNode());
  }

  @Test
  void renewalRequiresAValidCertificateOfThisCa() throws Exception {
    PkiFiles foreign = host("foreign");
    Enrollment.init(foreign, applicant("first", 1), new TokenLimits(HOUR, 1));
    assertThatThrownBy(() -> renew(null)).hasMessageContaining("requires the node's current");
    assertThatThrownBy(() -> renew(foreign.loadNode())).isInstanceOf(PkiException.class);
    clockOffset = Duration.ofDays(366);
    assertThatThrownBy(() -> renew(files.loadNode())).hasMessageContaining("has expired");
  }

  @Test
  void acceptsOnlyRevocationsThatTheCaHasSignedForThatNode() throws Exception {
    RevocationStore store = RevocationStore.open(files);
    var authority = CertificateAuthority.load(files.authority(), files.authorityKey());
    byte[] authentic = authority.revokeNode("a", null, Instant.now()).getEncoded();
    byte[] foreign =
        CertificateAuthority.create(Instant.now())
            .revokeNode("a", null, Instant.now())
            .getEncoded();

    assertThat(store.authenticate("a", authentic)).isPresent();
    assertThat(store.authenticate("b", authentic)).isEmpty();
    assertThat(store.authenticate("a", foreign)).isEmpty();
    assertThat(store.authenticate("a", new byte[] {0x30, 1, 2})).isEmpty();
  }

  @Test
  void renewsAfterAThirdOfTheLifetimeAndBacksOff() throws Exception {
    X509Certificate certificate = files.loadNode().certificate();
    var schedule = new RenewalSchedule();
    Instant due = Instant.now().plus(Duration.ofDays(122));
    assertThat(schedule.isDue(certificate, due.minus(Duration.ofDays(1)))).isFalse();
    assertThat(schedule.isDue(certificate, due)).isTrue();
    for (int i = 0; i < 100; i++) {
      schedule.recordAttempt(due);
    }
    assertThat(schedule.isDue(certificate, due.plusSeconds(599))).isFalse();
    assertThat(schedule.isDue(certificate, due.plusSeconds(600))).isTrue();
  }

  @Test
  void tokenSurvivesLineBreaksButNotTruncation() throws Exception {
    JoinToken token = signer.createToken(Endpoint.parse("[fd00::7]:99"), new TokenLimits(HOUR, 1));
    String text = token.text();
    assertThat(JoinToken.parse("\ufeff" + text.substring(0, 40) + "\r\n " + text.substring(40)))
        .isEqualTo(token);
    for (int length = 0; length < text.length(); length++) {
      String part = text.substring(0, length);
      assertThatThrownBy(() -> JoinToken.parse(part)).isInstanceOf(PkiException.class);
    }
    assertThat(token.toString()).doesNotContain(token.secret());
  }

  private void startSigner() throws Exception {
    signer = new Signer(files, RevocationStore.open(files), () -> Instant.now().plus(clockOffset));
    server = new SignerServer(ANY_PORT, signer, new LongAdder());
  }

  private Endpoint address() {
    return new Endpoint("127.0.0.1", server.address().getPort());
  }

  private JoinToken token(int uses) throws Exception {
    return signer.createToken(address(), new TokenLimits(HOUR, uses));
  }

  private X509Certificate renew(@Nullable Credentials own) throws Exception {
    var request =
        new SignerProtocol.Request.Renew(8787, CertificateAuthority.newKeys().getPublic());
    return SignerClient.send(address(), Digests.pin(files.loadAuthority()), own, request)
        .grant()
        .certificate();
  }

  private void assertRejected(JoinToken token, String reason) throws IOException {
    PkiFiles late = host("late");
    assertThatThrownBy(() -> Enrollment.join(late, applicant("late", 99), token))
        .isInstanceOf(PkiException.class)
        .hasMessageContaining(reason);
    assertThat(late.directory()).isEmptyDirectory();
  }

  private PkiFiles host(String name) throws IOException {
    return new PkiFiles(Files.createDirectories(directory.resolve(name)));
  }

  private static Applicant applicant(String name, int port) {
    return new Applicant(name, new Endpoint("127.0.0.1", port));
  }
}

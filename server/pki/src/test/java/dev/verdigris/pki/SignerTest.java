package dev.verdigris.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.io.ReservedPort;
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
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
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
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  @TempDir private Path directory;
  private volatile Duration clockOffset = Duration.ZERO;
  private PkiFiles files;
  private final Cluster cluster = new Cluster.Unstarted(applicant("first", 1).endpoint());
  private NodePki pki;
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
    var joins = new ArrayList<Callable<Enrollment.Admission>>();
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

    assertRejected(new JoinToken(List.of(address()), token.pin(), token.secret()), "is used up");
    assertThat(signer.nodes()).hasSize(3);
    assertThat(Files.readString(files.ledger())).doesNotContain(token.secret());
  }

  @Test
  void rejectsRevokedUnknownAndExpiredTokens() throws Exception {
    JoinToken revoked = token(5);
    JoinToken expired = token(5);
    signer.revokeToken(revoked.id());
    assertRejected(revoked, "was revoked");
    assertRejected(new JoinToken(List.of(address()), expired.pin(), "00"), "the signer rejected");
    clockOffset = HOUR;
    assertRejected(expired, "has expired");
  }

  @Test
  void sendsNoSecretToAServerWithAnotherCa() throws Exception {
    JoinToken token = token(1);
    assertRejected(
        new JoinToken(List.of(address()), "00".repeat(32), token.secret()), "not a signer");
    Enrollment.join(host("second"), applicant("second", 2), token); // the token is still unused
  }

  @Test
  void otherCaIsReportedBesideAnUnreachableSigner() throws Exception {
    var stopped = new Endpoint("127.0.0.1", ReservedPort.reserve().number());

    assertRejected(
        new JoinToken(List.of(address(), stopped), "00".repeat(32), "00"),
        "if the CA was replaced, join with a new token. Also, no response");
  }

  @Test
  void onlyAnAddressThatRespondsSelectsTheRouteOfANewHost() throws Exception {
    var stopped = new Endpoint("127.0.0.1", ReservedPort.reserve().number());
    JoinToken token = token(1);

    assertThat(
            Enrollment.usableAddresses(
                new JoinToken(List.of(stopped, address()), token.pin(), token.secret())))
        .containsExactly(address());
  }

  @Test
  void doesNotMistakeAMemberForTheSigner() throws Exception {
    Credentials member = files.loadNode();
    var own = new Credentials(member.key(), List.of(member.certificate(), pki.trust().current()));
    var tls =
        SignerProtocol.tls(own, CertificateValidator.trustManager(own.chain(), Revocations.NONE));
    try (var listener =
            tls.getServerSocketFactory().createServerSocket(0, 1, ANY_PORT.getAddress());
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Future<Integer> firstByte =
          threads.submit(() -> {
            try (Socket client = listener.accept()) {
              return client.getInputStream().read();
            }
          });
      JoinToken token = token(1);
      var impostor = new Endpoint("127.0.0.1", listener.getLocalPort());

      assertRejected(new JoinToken(List.of(impostor), token.pin(), token.secret()), "not a signer");
      assertThatThrownBy(firstByte::get).hasCauseInstanceOf(IOException.class);
    }
  }

  @Test
  void initAndJoinCreateP256Keys() throws Exception {
    Enrollment.join(host("second"), applicant("second", 2), token(1));
    for (PkiFiles each : List.of(files, host("second"))) {
      assertThat(((ECKey) each.loadNode().key()).getParams().getOrder().bitLength()).isEqualTo(256);
    }
  }

  @Test
  void clientSkipsAnUnreachableSignerAndReportsTheRejection() throws Exception {
    var stopped = new Endpoint("127.0.0.1", ReservedPort.reserve().number());
    JoinToken token = token(1);
    var both = new JoinToken(List.of(stopped, address()), token.pin(), token.secret());

    assertThat(Enrollment.join(host("second"), applicant("second", 2), both).signer())
        .isEqualTo(address());
    assertRejected(both, "is used up");
  }

  @Test
  void clientSendsNothingToARevokedSigner() throws Exception {
    Signer revoked = signerOf(joinSigner("second"));
    signer.revoke("second", self());
    server.close();
    server = listen(revoked, List.of());
    var client = new SignerClient(pki.trust().roots(), "", null, pki.revocations()::isRevoked);

    assertThatThrownBy(() -> client.send(List.of(address()), new SignerProtocol.Request.Status()))
        .hasMessageContaining("that signer was revoked");
  }

  @Test
  void nodeThatCannotSignRelaysJoinsToTheFirstSignerThatAccepts() throws Exception {
    NodePki second = joinSigner("second");
    Signer revoked = signerOf(second);
    signer.revoke("second", self());
    second.revocations().add(pki.revocations().lists());
    var stopped = new Endpoint("127.0.0.1", ReservedPort.reserve().number());
    JoinToken token = token(50);

    try (SignerServer member = listen(revoked, List.of(stopped, address()))) {
      List<Endpoint> via = List.of(new Endpoint("127.0.0.1", member.address().getPort()));
      // More joins than the relay has slots.
      for (int port = 10; port < 10 + SignerServer.CONNECTIONS_PER_HOST_MAX; port++) {
        Enrollment.join(
            host("node-" + port),
            applicant("node-" + port, port),
            new JoinToken(via, token.pin(), token.secret()));
      }

      assertRejected(new JoinToken(via, "00".repeat(32), token.secret()), "not a signer");
      assertRejected(new JoinToken(via, token.pin(), "00"), "the signer rejected");
    }
  }

  @Test
  void hostThatRepeatsItsRequestReplacesItsOwnAdmissionAtOnce() throws Exception {
    JoinToken replacing = token(new TokenLimits(HOUR, 2, true, false));
    Enrollment.join(host("lost"), applicant("web", 2), replacing);

    Enrollment.join(host("again"), applicant("web", 2), replacing);

    assertThat(pki.roster().named("web")).hasSize(1);
  }

  @Test
  void takenNameDoesNotUseTheToken() throws Exception {
    JoinToken token = token(1);
    assertThatThrownBy(() -> Enrollment.join(host("second"), applicant("FIRST", 2), token))
        .hasMessageContaining("already has the name");
    assertThat(Enrollment.join(host("second"), applicant("second", 2), token).peers())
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

    signer.revoke("second", self());
    server.close();
    startSigner();

    assertThatThrownBy(() -> renew(own)).hasMessageContaining("second was revoked");
    Enrollment.join(second, applicant, token(1)); // the name is free, and the new identity is valid
    assertThat(new RevocationStore(second).byId()).hasSize(1);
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
  void acceptsOnlyRevocationsThatASignerHasSignedForThatNode() throws Exception {
    var exchange = new RevocationExchange(pki, InstantSource.system());
    Credentials intermediate = pki.keys().intermediate().orElseThrow().credentials();
    Credentials foreign = CertificateAuthority.create(Instant.now()).credentials();
    Credentials root = pki.keys().requireRoot().credentials();

    assertThat(exchange.authenticate("a", revocationOfA(root, List.of()))).isPresent();
    assertThat(exchange.authenticate("a", revocationOfA(intermediate, intermediate.chain())))
        .isPresent();
    assertThat(exchange.authenticate("b", revocationOfA(root, List.of()))).isEmpty();
    assertThat(exchange.authenticate("a", revocationOfA(foreign, List.of()))).isEmpty();
    assertThat(exchange.authenticate("a", revocationOfA(foreign, foreign.chain()))).isEmpty();
    assertThat(
            exchange.authenticate("a", revocationOfA(files.loadNode(), files.loadNode().chain())))
        .isEmpty();
    assertThat(exchange.authenticate("a", "MAEC")).isEmpty();
  }

  private static String revocationOfA(Credentials issuer, List<X509Certificate> chain)
      throws Exception {
    return RevocationExchange.encode(
        CertificateAuthority.of(issuer).revokeNode("a", null, Instant.now(), Lifetimes.FOREVER),
        chain);
  }

  @Test
  void renewsAfterAThirdOfTheLifetimeOrIfNotYetValidAndBacksOff() throws Exception {
    X509Certificate certificate = files.loadNode().certificate();
    var schedule = new RenewalSchedule();
    Instant due = Instant.now().plus(Duration.ofDays(122));
    assertThat(RenewalSchedule.needsRenewal(certificate, due.minus(Duration.ofDays(1)))).isFalse();
    assertThat(RenewalSchedule.needsRenewal(certificate, due)).isTrue();
    assertThat(RenewalSchedule.needsRenewal(certificate, Instant.now().minus(HOUR))).isTrue();
    for (int i = 0; i < 100; i++) {
      schedule.recordAttempt(due);
    }
    assertThat(schedule.mayAttempt(due.plusSeconds(599))).isFalse();
    assertThat(schedule.mayAttempt(due.plusSeconds(600))).isTrue();
  }

  @Test
  void onlyAnUnlimitedTokenWorksAtAnotherSignerUntilItIsRevoked() throws Exception {
    NodePki second = joinSigner("second");
    Signer other = signerOf(second);
    JoinToken limited = token(5);
    JoinToken unlimited = token(new TokenLimits(HOUR, TokenLimits.UNLIMITED));
    signer.synchronize();
    server.close();
    server = listen(other, List.of());

    assertRejected(via(limited), "is limited to another signer");
    Enrollment.join(host("third"), applicant("third", 3), via(unlimited));
    CertificateValidator.trustManager(pki.trust().roots(), Revocations.NONE)
        .checkClientTrusted(
            host("third").loadNode().chain().toArray(X509Certificate[]::new), "UNKNOWN");

    Map<String, String> records = cluster.read(Cluster.TOKENS);
    other.revokeToken(unlimited.id());
    other.synchronize();
    cluster.update(Cluster.TOKENS, all -> all.putAll(records)); // as a restored backup would
    assertRejected(via(unlimited), "was revoked");
  }

  @Test
  void rejectsATokenRecordThatAMemberHasSigned() throws Exception {
    var forged =
        new Ledger.Token(JoinToken.hashOf("00"), Instant.MAX, TokenLimits.UNLIMITED, 1, true, "");
    String record = SignedText.sign(forged.line(), files.loadNode());
    cluster.update(Cluster.TOKENS, all -> all.put(forged.id(), record));
    assertRejected(
        new JoinToken(List.of(address()), pki.currentPin(), "00"), "the signer rejected");
  }

  @Test
  void replacementTakesOnlyTheNameOfANodeThatIsDownAndRevokesIt() throws Exception {
    Enrollment.join(host("old"), applicant("web", 2), token(1));
    JoinToken replacing = token(new TokenLimits(HOUR, 1, true, false));
    assertThatThrownBy(() -> Enrollment.join(host("new"), applicant("first", 3), replacing))
        .hasMessageContaining("is not down")
        .matches(failure -> ((PkiException) failure).isTemporary());

    assertThatThrownBy(() -> Enrollment.join(host("new"), applicant("web", 3), replacing))
        .hasMessageContaining("was just admitted")
        .matches(failure -> ((PkiException) failure).isTemporary());
    clockOffset = Signer.UNSTARTED_GRACE;
    Enrollment.join(host("new"), applicant("web", 3), replacing);

    assertThatThrownBy(() -> renew(host("old").loadNode())).hasMessageContaining("web was revoked");
    renew(host("new").loadNode());
  }

  @Test
  void signerWithoutTheRootKeyCanNeitherAddSignersNorReplaceTheCa() throws Exception {
    NodePki second = joinSigner("second");
    assertThatThrownBy(() ->
            signerOf(second).createToken(address(), new TokenLimits(HOUR, 1, false, true), null))
        .hasMessageContaining("--ca-key");

    SigningKeys.Issuer own = second.keys().intermediate().orElseThrow();
    List<X509Certificate> child =
        second.keys().certifySigner(own, self(), CertificateAuthority.newKeys().getPublic());
    assertThat(Chains.rootOf(child, pki.trust().roots())).isEmpty();

    Instant end = Instant.now().plus(HOUR);
    String name = "Verdigris Root CA 2 00";
    X509Certificate root =
        CertificateAuthority.create(name, Instant.EPOCH, end).credentials().certificate();
    X509Certificate cross =
        own.authority().certifyAuthority(name, root.getPublicKey(), true, Instant.EPOCH, end);
    pki.trust()
        .adopt(
            List.of(
                Chains.encode(
                    Stream.of(List.of(root, cross), own.path(), pki.trust().roots())
                        .flatMap(List::stream)
                        .toList())));
    assertThat(pki.trust().roots()).hasSize(1);
  }

  @Test
  void memberCannotObtainAnIntermediateDuringARotation() throws Exception {
    Enrollment.join(host("member"), applicant("member", 2), token(1));
    NodePki second = joinSigner("second");
    pki.keys().rotate(pki.keys().requireRoot(), self(), Instant.now());
    PublicKey key = CertificateAuthority.newKeys().getPublic();
    String proof =
        SignedText.sign(
            Signer.promotionText(key), second.keys().intermediate().orElseThrow().credentials());
    var request = new SignerProtocol.Request.Promote("", proof, key);

    assertThatThrownBy(() -> send(host("member").loadNode(), request))
        .hasMessageContaining("is not a signer");
    assertThat(pki.trust().isCurrent(send(second.files().loadNode(), request).signerChain()))
        .isTrue();
  }

  @Test
  void keyOfAReplacedCaIsReportedAsSuch() throws Exception {
    byte[] previous = Files.readAllBytes(files.authorityKey());
    pki.keys().rotate(pki.keys().requireRoot(), self(), Instant.now());
    Files.write(files.authorityKey(), previous);
    pki.trust().retireReplacedRoots();

    assertThatThrownBy(pki.keys()::requireRoot).hasMessageContaining("a rotation has replaced");
  }

  @Test
  void retiredRootAdmitsOnlyTheCertificatesOnRecord() throws Exception {
    JoinToken token = token(2);
    var applicant = applicant("offline", 2);
    Enrollment.join(host("offline"), applicant, token);
    Credentials genuine = host("offline").loadNode();
    SigningKeys.Issuer stolen = pki.keys().requireRoot();
    KeyPair keys = CertificateAuthority.newKeys();
    X509Certificate forged =
        stolen
            .authority()
            .certifyNode(
                NodeSubject.of(genuine.certificate()).orElseThrow(),
                    applicant.endpoint().certificateNames(),
                keys.getPublic(), Instant.now());

    pki.keys().rotate(stolen, self(), Instant.now());
    pki.trust().retireReplacedRoots();

    assertThatThrownBy(() -> renew(new Credentials(keys.getPrivate(), List.of(forged))))
        .hasMessageContaining("was replaced");
    assertThat(pki.trust().isCurrent(List.of(renew(genuine)))).isTrue();
    assertRejected(
        new JoinToken(List.of(address()), pki.currentPin(), token.secret()), "the signer rejected");
  }

  @Test
  void renewsACertificateFromTheFutureButAcceptsNone() throws Exception {
    clockOffset = Duration.ofDays(200);
    assertThatThrownBy(() -> renew(files.loadNode())).hasMessageContaining("check the clocks");
    KeyPair keys = CertificateAuthority.newKeys();
    var early = new Credentials(keys.getPrivate(), signer.certifySelf(address(), keys.getPublic()));
    clockOffset = Duration.ZERO;
    renew(early).checkValidity();
  }

  @Test
  void tokenSurvivesLineBreaksButNotTruncation() throws Exception {
    JoinToken token =
        signer.createToken(Endpoint.parse("[fd00::7]:99"), new TokenLimits(HOUR, 1), null);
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
    pki = NodePki.open(files, cluster);
    signer = new Signer(pki, self(), () -> Instant.now().plus(clockOffset), () -> {});
    server = listen(signer, List.of());
  }

  /// @param others the signers to which the server relays while `own` cannot sign
  private static SignerServer listen(Signer own, List<Endpoint> others) throws IOException {
    return new SignerServer(ANY_PORT, null, own, new SignerRelay(() -> others), new LongAdder());
  }

  private Endpoint address() {
    return new Endpoint("127.0.0.1", server.address().getPort());
  }

  private NodePki joinSigner(String name) throws Exception {
    Enrollment.join(host(name), applicant(name, 9), token(new TokenLimits(HOUR, 1, false, true)));
    return NodePki.open(host(name), cluster);
  }

  private static Signer signerOf(NodePki node) throws Exception {
    NodeSubject subject = NodeSubject.of(node.files().loadNode().certificate()).orElseThrow();
    return new Signer(node, subject, InstantSource.system(), () -> {});
  }

  private JoinToken token(TokenLimits limits) throws Exception {
    return signer.createToken(address(), limits, null);
  }

  private JoinToken via(JoinToken token) {
    return new JoinToken(List.of(address()), token.pin(), token.secret());
  }

  private JoinToken token(int uses) throws Exception {
    return token(new TokenLimits(HOUR, uses));
  }

  private X509Certificate renew(@Nullable Credentials own) throws Exception {
    var request =
        new SignerProtocol.Request.Renew(8787, CertificateAuthority.newLeafKeys().getPublic());
    return send(own, request).chain().getFirst();
  }

  private Grant send(@Nullable Credentials own, SignerProtocol.Request request) throws Exception {
    return new SignerClient(pki.trust().roots(), "", own, _ -> false)
        .send(List.of(address()), request)
        .grant();
  }

  private NodeSubject self() throws Exception {
    return NodeSubject.of(files.loadNode().certificate()).orElseThrow();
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

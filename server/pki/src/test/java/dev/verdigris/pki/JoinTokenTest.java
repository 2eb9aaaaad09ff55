package dev.verdigris.pki;

import static dev.verdigris.pki.Fleet.ONCE;
import static dev.verdigris.pki.Fleet.SIGNER;
import static dev.verdigris.pki.Fleet.UNATTENDED;
import static dev.verdigris.pki.Fleet.YEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.pki.Fleet.Host;
import dev.verdigris.pki.SignerProtocol.Request;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JoinTokenTest {
  private Fleet fleet;
  private Host first;

  @BeforeEach
  void createCluster(@TempDir Path directory) throws Exception {
    fleet = new Fleet(directory);
    first = fleet.first;
  }

  @Test
  void limitsOutOfRangeAreRejected() {
    for (Duration lifetime : List.of(Duration.ZERO, YEAR.plusSeconds(1))) {
      assertThatThrownBy(() -> new TokenLimits(lifetime, 1)).hasMessageContaining("lifetime");
    }
    for (long uses : List.of(0L, -1L, 10_001L)) {
      assertThatThrownBy(() -> new TokenLimits(YEAR, uses)).hasMessageEndingWith("not " + uses);
    }
  }

  @Test
  void alteredOrOversizedTextIsRejected() throws Exception {
    String text = fleet.token(ONCE).text();
    String altered =
        text.substring(0, 30) + (text.charAt(30) == 'A' ? 'B' : 'A') + text.substring(31);
    assertThatThrownBy(() -> JoinToken.parse(altered)).hasMessageContaining("damaged");
    assertThatThrownBy(() -> JoinToken.parse(text + "A".repeat(5_000)))
        .hasMessageContaining("not a join token");
  }

  @Test
  void onlyAnUnlimitedTokenListsTheOtherSigners() throws Exception {
    Host second = fleet.join("second", SIGNER).start();
    assertThat(fleet.token(ONCE).signers()).containsExactly(first.endpoint);
    assertThat(fleet.token(UNATTENDED).signers()).containsExactly(first.endpoint, second.endpoint);
  }

  @Test
  void signerThatIsCatchingUpDefersAllButItsOwnLimitedTokens() throws Exception {
    JoinToken unlimited = fleet.token(UNATTENDED);
    var unknown = new JoinToken(unlimited.signers(), unlimited.pin(), "00");
    fleet.isReady = false;
    for (JoinToken token : List.of(unlimited, unknown)) {
      assertThatThrownBy(() -> fleet.join("web", token, null))
          .isInstanceOfSatisfying(PkiException.class, e -> assertThat(e.isTemporary()).isTrue());
    }
    assertThat(fleet.join("web", ONCE).subject.name()).isEqualTo("web");
  }

  @Test
  void runningMemberThatHasNotReportedKeepsItsName() throws Exception {
    Host old = fleet.join("web", ONCE);
    fleet.members.add(new Cluster.Member("unreported", old.endpoint));
    assertThatThrownBy(() -> fleet.join("web", UNATTENDED)).hasMessageContaining("is not down");
    assertThat(first.sync()).isEmpty();
  }

  @Test
  void hostGetsItsNameAgainAtTheSameAddress() throws Exception {
    Host old = fleet.join("web", ONCE);
    assertThat(fleet.join("web", fleet.token(ONCE), old.endpoint).subject.id())
        .isNotEqualTo(old.subject.id());
  }

  @Test
  void hostAtANewAddressGetsItsNameOnlyWithItsOwnCertificateAndOnceItIsDown() throws Exception {
    Host web = fleet.join("web", ONCE).start();
    Host other = fleet.join("other", ONCE);
    PublicKey key = CertificateAuthority.newLeafKeys().getPublic();
    var moved = new Applicant("web", new Endpoint("127.0.0.1", 99));
    var request = new Request.Join(fleet.token(ONCE).secret(), moved, key, key);

    assertThatThrownBy(() -> web.ask(first, request)).hasMessageContaining("is not down");
    web.stop();
    assertThatThrownBy(() -> other.ask(first, request)).hasMessageContaining("choose another");
    assertThat(first.sync()).isEmpty();

    assertThat(web.ask(first, request).chain()).isNotEmpty();
    assertThat(first.sync()).containsOnly(web.subject.id());
  }

  @Test
  void tokenRecordThatWasAlteredAfterItWasSignedAdmitsNoHost() throws Exception {
    JoinToken real = fleet.token(UNATTENDED);
    first.sync();
    var forged = new JoinToken(real.signers(), real.pin(), "00");
    String altered =
        fleet
            .read(Cluster.TOKENS)
            .getOrDefault(real.id(), "")
            .replace(JoinToken.hashOf(real.secret()), JoinToken.hashOf(forged.secret()));
    assertThat(altered).contains(JoinToken.hashOf(forged.secret()));
    fleet.update(Cluster.TOKENS, all -> all.put(forged.id(), altered));

    assertThatThrownBy(() -> fleet.join("web", forged, null))
        .hasMessageContaining("the join token has expired, is used up");
  }

  @Test
  void promotionUsesASignerTokenAndAcceptsNoOther() throws Exception {
    Host member = fleet.join("member", ONCE);
    PublicKey key = CertificateAuthority.newKeys().getPublic();
    JoinToken ordinary = fleet.token(ONCE);
    assertThatThrownBy(() -> member.ask(first, new Request.Promote(ordinary.secret(), "", key)))
        .hasMessageContaining("not a signer token");
    assertThat(first.signer.tokens()).anyMatch(each -> each.id().equals(ordinary.id()));

    var request = new Request.Promote(fleet.token(SIGNER).secret(), "", key);
    assertThat(SigningKeys.ownerOf(member.ask(first, request).signerChain().getFirst()))
        .contains(member.subject.id());
    assertThatThrownBy(() -> member.ask(first, request)).hasMessageContaining("is used up");
  }

  @Test
  void storedKeyOfASignerTokenOpensOnlyWithItsSecret() throws Exception {
    SigningKeys keys = first.pki.keys();
    String stored = keys.createTokenAuthority(keys.requireRoot(), "secret");
    assertThat(keys.openTokenAuthority(stored, "secret").root())
        .isEqualTo(first.pki.trust().current());
    assertThatThrownBy(() -> keys.openTokenAuthority(stored, "guess"))
        .hasMessageContaining("damaged");
  }

  @Test
  void recordOfAnExpiredTokenIsDeleted() throws Exception {
    JoinToken token = fleet.token(UNATTENDED);
    first.sync();
    assertThat(fleet.read(Cluster.TOKENS)).containsOnlyKeys(token.id());
    fleet.advanceDays(365);
    first.sync();
    assertThat(fleet.read(Cluster.TOKENS)).isEmpty();
    assertThatThrownBy(() -> first.signer.revokeToken(token.id()))
        .hasMessageContaining("no active");
  }

  @Test
  void tokensBeyondTheLimitAreRejectedUntilSomeExpire() throws Exception {
    var tokens = new ArrayList<Ledger.Token>();
    for (int i = 0; i < Registry.TOKENS_MAX; i++) {
      tokens.add(
          new Ledger.Token(JoinToken.hashOf("" + i), fleet.now.plusSeconds(9), 1, 1, false, ""));
    }
    new Ledger(tokens, List.of()).write(first.files.ledger());
    Signer signer = fleet.new Host(first.files, first.endpoint).signer;

    assertThatThrownBy(() -> signer.createToken(first.endpoint, ONCE, null))
        .hasMessageContaining("which is the limit");
    fleet.advanceDays(1);
    signer.createToken(first.endpoint, ONCE, null);
    assertThat(signer.tokens()).hasSize(1);
  }
}

package dev.verdigris.pki;

import static dev.verdigris.pki.Fleet.ONCE;
import static dev.verdigris.pki.Fleet.SIGNER;
import static dev.verdigris.pki.Fleet.UNATTENDED;
import static dev.verdigris.pki.Fleet.YEAR;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.pki.Fleet.Host;
import dev.verdigris.pki.SignerProtocol.Request;
import dev.verdigris.store.StoreException;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevocationTest {
  private Fleet fleet;
  private Host first;

  @BeforeEach
  void createCluster(@TempDir Path directory) throws Exception {
    fleet = new Fleet(directory);
    first = fleet.first;
  }

  @Test
  void peerRejectsEveryCertificateOfANodeThatAnotherSignerHasRevoked() throws Exception {
    Host second = fleet.join("second", SIGNER).start();
    Host peer = fleet.join("peer", ONCE).start();
    Host web = fleet.join("web", ONCE).start();
    web.renewAt(first); // its entry still has the previous serial number
    handshake(web, peer);

    second.revoke("WEB");
    second.sync();
    peer.sync();

    assertThatThrownBy(() -> handshake(web, peer)).hasMessageContaining("its node was revoked");
    handshake(first, peer);
    assertThat(Enrollment.membership(web.files)).isEqualTo(Enrollment.Membership.VALID);
    web.pki.revocations().add(web.ask(second, new Request.Status()).revocations());
    assertThat(Enrollment.membership(web.files)).isEqualTo(Enrollment.Membership.REVOKED);
  }

  @Test
  void memberCanRevokeOnlyItselfAndNodesThatAreDown() throws Exception {
    Host member = fleet.join("member", ONCE).start();
    Host web = fleet.join("web", ONCE).start();
    assertThatThrownBy(() -> member.ask(first, new Request.Revoke("web")))
        .hasMessageContaining("web is not down");
    assertThatThrownBy(() -> member.ask(first, new Request.Revoke("first")))
        .hasMessageContaining("cannot revoke itself");
    assertThatThrownBy(() -> member.ask(first, new Request.Revoke("0123456789abcdef")))
        .hasMessageContaining("no node has the name or ID");
    web.stop();
    fleet.isReady = false;
    assertThatThrownBy(() -> member.ask(first, new Request.Revoke("web")))
        .hasMessageContaining("has not caught up");
    assertThat(first.sync()).isEmpty();

    fleet.isReady = true;
    assertThat(member.ask(first, new Request.Revoke("web")).revocations()).hasSize(1);
    member.ask(first, new Request.Revoke("member"));

    assertThat(first.sync()).containsOnly(web.subject.id(), member.subject.id());
    assertThatThrownBy(() -> member.ask(first, new Request.Revoke("web")))
        .hasMessageContaining("member was revoked");
  }

  @Test
  void nodeCannotEvadeItsRevocationByAlteringItsEntry() throws Exception {
    Host renamed = fleet.join("renamed", ONCE).start();
    Host hidden = fleet.join("hidden", ONCE).start();
    renamed.report(line -> line.replace("renamed", "other"));
    fleet.update(Cluster.NODES, all -> all.remove(hidden.subject.id()));

    assertThat(first.revoke("renamed")).containsExactly(renamed.subject.id());
    assertThat(first.revoke("hidden")).containsExactly(hidden.subject.id());
  }

  @Test
  void forgedCertificateInFrontOfARealIntermediateAuthenticatesNoNode() throws Exception {
    Host web = fleet.join("web", ONCE).start();
    List<X509Certificate> issuers = fleet.join("second", SIGNER).signer.issuer().path();
    X509Certificate forged =
        CertificateAuthority.create(
                Chains.nameOf(issuers.getFirst()), TrustStore.VALID_FROM, fleet.now.plus(YEAR))
            .certifyNode(
                web.subject,
                web.endpoint.certificateNames(),
                CertificateAuthority.newLeafKeys().getPublic(),
                fleet.now);
    var renewal = new Request.Renew(web.endpoint.port(), forged.getPublicKey());

    assertThatThrownBy(() -> first.signer.respond(renewal, Chains.concat(List.of(forged), issuers)))
        .hasMessageContaining("not that of a node of this cluster");
  }

  @Test
  void revokedSignerSignsNothing() throws Exception {
    Host second = fleet.join("second", SIGNER).start();
    first.revoke("second");
    first.sync();
    second.exchange.receive();
    assertThatThrownBy(() -> first.renewAt(second)).hasMessageContaining("signer was revoked");
  }

  @Test
  void memberStoresARevocationThatItsSignerCannotWrite() throws Exception {
    Host second = fleet.join("second", SIGNER).start();
    Host member = fleet.join("member", ONCE).start();
    String id = fleet.join("web", ONCE).subject.id();
    second.revoke("web");
    fleet.isWritable = false;
    assertThatThrownBy(() -> second.exchange.publish(second.signer.issuer()))
        .isInstanceOf(StoreException.class);

    fleet.isWritable = true;
    assertThat(member.sync()).containsOnly(id);

    fleet.relayed.clear();
    assertThat(first.sync()).containsOnly(id);
  }

  @Test
  void signerThatCannotWriteAnnouncesARevocationDespiteAnInvalidRelayedRecord() throws Exception {
    Host member = fleet.join("member", ONCE).start();
    String id = fleet.join("web", ONCE).subject.id();
    fleet.relayed.put(id, "invalid");
    first.revoke("web");
    fleet.isWritable = false;
    assertThatThrownBy(() -> first.exchange.publish(first.signer.issuer()))
        .isInstanceOf(StoreException.class);

    fleet.isWritable = true;
    assertThat(member.sync()).containsOnly(id);
  }

  @Test
  void deletedOrDamagedRecordIsRestored() throws Exception {
    Host member = fleet.join("member", ONCE).start();
    String id = fleet.join("web", ONCE).subject.id();
    first.revoke("web");
    first.sync();
    member.sync();
    Map<String, String> records = fleet.read(Cluster.REVOCATIONS);

    fleet.update(Cluster.REVOCATIONS, Map::clear);
    member.sync();
    assertThat(fleet.read(Cluster.REVOCATIONS)).isEqualTo(records);

    fleet.update(Cluster.REVOCATIONS, all -> all.putAll(Map.of(id, "damaged", "other", "")));
    assertThat(member.sync()).containsOnly(id);
    assertThat(fleet.read(Cluster.REVOCATIONS)).containsAllEntriesOf(records);
  }

  @Test
  void recordThatAnotherSignerRestoresKeepsItsEnd() throws Exception {
    Host second = fleet.join("second", SIGNER).start();
    Host late = fleet.join("late", ONCE).start();
    fleet.join("web", UNATTENDED);
    second.revoke("web");
    second.sync();
    first.sync();
    fleet.update(Cluster.REVOCATIONS, Map::clear);
    first.sync();

    assertThat(late.sync()).hasSize(1);
    fleet.advanceDays(16);
    assertThat(late.sync()).isEmpty();
  }

  @Test
  void unattendedHostGetsShortCertificatesFromEverySigner() throws Exception {
    Host second = fleet.join("second", new TokenLimits(YEAR, TokenLimits.UNLIMITED, true, true));
    Host web = fleet.join("web", UNATTENDED);
    assertThat(daysLeft(web.chain().getFirst())).isEqualTo(7);
    assertThat(daysLeft(web.renewAt(second))).isEqualTo(7);
    assertThat(daysLeft(second.renewAt(first))).isEqualTo(365);
    assertThat(daysLeft(fleet.join("db", ONCE).renewAt(second))).isEqualTo(365);
    second.signer.setLifetime(Duration.ofDays(2));
    assertThat(daysLeft(web.renewAt(second))).isEqualTo(2);
  }

  @Test
  void revocationOutlastsACertificateThatAnUninformedSignerRenews() throws Exception {
    Host second = fleet.join("second", SIGNER).start();
    Host web = fleet.join("web", UNATTENDED).start();
    first.revoke("web");
    fleet.advanceDays(6);
    web.renewAt(second);
    fleet.advanceDays(6);

    assertThat(first.sync()).containsOnly(web.subject.id());
    assertThatThrownBy(() -> web.renewAt(first)).hasMessageContaining("web was revoked");
    fleet.advanceDays(4);
    assertThat(first.sync()).isEmpty();
    assertThatThrownBy(() -> web.renewAt(first)).hasMessageContaining("has expired");
  }

  @Test
  void dailyReplacementsLeaveABoundedNumberOfRevocations() throws Exception {
    Host member = fleet.join("member", ONCE).start();
    JoinToken token = fleet.token(UNATTENDED);
    for (int day = 0; day < 25; day++) {
      fleet.join("web", token, null).start().stop();
      first.sync();
      member.sync();
      fleet.advanceDays(1);
    }
    assertThat(fleet.removedActors).hasSize(24);
    assertThat(new RevocationStore(member.files).byId()).hasSize(15);
    assertThat(new RevocationStore(first.files).byId()).hasSize(15);
    assertThat(fleet.read(Cluster.REVOCATIONS)).hasSize(16);
    assertThat(first.signer.nodes()).hasSizeLessThan(10);
  }

  @Test
  void endedRevocationIsNotReceivedAgainWhileItsRecordRemains() throws Exception {
    fleet.join("web", UNATTENDED);
    first.revoke("web");
    first.sync();
    fleet.advanceDays(20);
    first.exchange.prune(Set.of(), false); // as on a node that is not a signer
    first.exchange.receive();
    assertThat(first.pki.revocations().byId()).isEmpty();
    assertThat(fleet.read(Cluster.REVOCATIONS)).hasSize(1);
  }

  @Test
  void revocationLastsTwoYearsEvenIfTheNodeReportsAnEarlierExpiry() throws Exception {
    Host web = fleet.join("web", ONCE).start();
    String expiry = web.chain().getFirst().getNotAfter().toInstant().toString();
    web.report(line -> line.replace(expiry, fleet.now.plusSeconds(60).toString()));
    first.signer.setLifetime(Duration.ofDays(1));
    first.revoke("web");
    fleet.advanceDays(729);
    assertThat(first.sync()).hasSize(1);
    fleet.advanceDays(3);
    assertThat(first.sync()).isEmpty();
  }

  @Test
  void revocationCoversACertificateFromWhenTheLifetimeWasLonger() throws Exception {
    first.signer.setLifetime(YEAR.multipliedBy(5));
    fleet.join("web", ONCE).start();
    first.signer.setLifetime(YEAR);
    first.revoke("web");
    fleet.advanceDays(5 * 365);
    assertThat(first.sync()).hasSize(1);
  }

  @Test
  void revocationsOfPossibleSignersNeverEnd() throws Exception {
    fleet.join("reported", SIGNER).start();
    fleet.join("unreported", SIGNER);
    for (String each : List.of("reported", "unreported", "u0123456789abcdef")) {
      first.revoke(each);
    }
    fleet.advanceDays(19 * 365);
    assertThat(first.sync()).hasSize(3);
  }

  @Test
  void revocationOfATokenEndsAfterTheToken() throws Exception {
    first.signer.revokeToken(fleet.token(UNATTENDED).id());
    fleet.advanceDays(366);
    assertThat(first.sync()).hasSize(1);
    fleet.advanceDays(10);
    assertThat(first.sync()).isEmpty();
  }

  @Test
  void fullStoreRejectsFurtherRevocationsUntilSomeHaveEnded() throws Exception {
    fleet.join("revoked", ONCE);
    fleet.join("web", ONCE);
    first.revoke("revoked");
    // Signing each list would take too long, and the store does not verify them.
    X509CRL model =
        first
            .signer
            .issuer()
            .authority()
            .revokeNode("ID-0000", null, fleet.now, fleet.now.plusSeconds(60));
    String encoded = new String(model.getEncoded(), ISO_8859_1);
    var lists = new ArrayList<X509CRL>();
    for (int i = 1; i < RevocationStore.NODES_MAX; i++) {
      lists.add(
          SignerProtocol.revocationList(
              encoded.replace("ID-0000", "ID-%04d".formatted(i)).getBytes(ISO_8859_1)));
    }
    first.pki.revocations().add(lists);

    assertThatThrownBy(() -> first.revoke("web")).hasMessageContaining("which is the limit");
    assertThat(first.revoke("revoked")).hasSize(1);
    fleet.advanceDays(1);
    assertThat(first.revoke("web")).hasSize(1);
  }

  @Test
  void revocationThatHasEndedIsNotReportedAsOverdue() throws Exception {
    fleet.join("web", UNATTENDED);
    first.revoke("web");
    assertThat(Revocations.load(List.of(first.files.revocations())).lists())
        .hasSize(2)
        .noneMatch(list -> list.isExpired(fleet.now.plus(YEAR)));
  }

  @Test
  void addressIsRetiredUntilAnotherNodeHasIt() throws Exception {
    Host member = fleet.join("member", ONCE).start();
    Host old = fleet.join("old", ONCE).start().stop();
    fleet.join("never-started", ONCE);
    first.revoke("old");
    Roster roster = first.pki.roster();
    assertThat(roster.retiredAddresses()).containsOnly(old.endpoint.toString());
    assertThat(roster.substitutePeers(member.subject.id())).containsOnly(first.endpoint.toString());

    fleet.join("new", fleet.token(ONCE), old.endpoint);
    assertThat(first.pki.roster().retiredAddresses()).isEmpty();
  }

  @Test
  void revocationSurvivesTheRetirementOfTheRootThatSignedIt() throws Exception {
    Host web = fleet.join("web", ONCE);
    first.revoke("web");
    first.sync();
    first.pki.keys().rotate(first.pki.keys().requireRoot(), first.subject, fleet.now);
    first.pki.trust().retireReplacedRoots();
    String record = fleet.read(Cluster.REVOCATIONS).getOrDefault(web.subject.id(), "");
    assertThat(first.exchange.authenticate(web.subject.id(), record)).isEmpty();

    first.sync();

    record = fleet.read(Cluster.REVOCATIONS).getOrDefault(web.subject.id(), "");
    assertThat(first.exchange.authenticate(web.subject.id(), record)).isPresent();
  }

  private long daysLeft(X509Certificate certificate) {
    return Duration.between(fleet.now, certificate.getNotAfter().toInstant())
        .plusSeconds(1)
        .toDays();
  }

  private static void handshake(Host client, Host server) throws Exception {
    var revocations = Revocations.load(List.of(server.files.revocations()));
    CertificateValidator.trustManager(
            revocations.authorities(server.files.authority()), revocations)
        .checkClientTrusted(client.chain().toArray(X509Certificate[]::new), "UNKNOWN");
  }
}

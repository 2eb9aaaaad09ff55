package dev.verdigris.pki;

import static dev.verdigris.pki.Fleet.ONCE;
import static dev.verdigris.pki.Fleet.SIGNER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateValidator;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.pki.Fleet.Host;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotationTest {
  private Fleet fleet;
  private Host first;

  @BeforeEach
  void createCluster(@TempDir Path directory) throws Exception {
    fleet = new Fleet(directory);
    first = fleet.first;
  }

  @Test
  void peerThatKnowsOnlyTheOldRootAcceptsANewCertificate() throws Exception {
    Host web = fleet.join("web", ONCE);
    List<X509Certificate> old = first.pki.trust().roots();
    rotate(first);
    web.renewAt(first);

    assertThat(first.pki.trust().isCurrent(web.chain())).isTrue();
    CertificateValidator.trustManager(old, Revocations.NONE)
        .checkClientTrusted(web.chain().toArray(X509Certificate[]::new), "UNKNOWN");
  }

  @Test
  void oldRootIsRetiredOnlyWhenEveryRunningMemberHasSwitched() throws Exception {
    Host web = fleet.join("web", ONCE).start();
    fleet.join("down", ONCE).start().stop();
    rotate(first);
    first.renewAt(first);
    first.report(line -> line);
    assertThat(first.sync()).isEmpty();

    web.pki.trust().adopt(first.pki.trust().rotations());
    web.renewAt(first);
    web.report(line -> line);

    assertThat(first.sync()).containsOnly(first.pki.trust().retirementId());
    assertThat(web.sync()).containsOnly(web.pki.trust().retirementId());
    web.pki.trust().retireReplacedRoots();
    var restarted = new TrustStore(web.files);
    assertThat(restarted.roots()).containsExactly(first.pki.trust().current());
    assertThat(restarted.allRoots()).hasSize(2);
  }

  @Test
  void nodesChooseTheSameOfTwoConcurrentRotationsInAnyOrder() throws Exception {
    Host second = fleet.join("second", SIGNER);
    SigningKeys.Issuer root = first.pki.keys().requireRoot();
    first.pki.keys().rotate(root, first.subject, fleet.now);
    second.pki.keys().rotate(root, second.subject, fleet.now);
    List<String> ofFirst = first.pki.trust().rotations();

    first.pki.trust().adopt(second.pki.trust().rotations());
    second.pki.trust().adopt(ofFirst);

    assertThat(first.pki.trust().current()).isEqualTo(second.pki.trust().current());
    assertThat(TrustStore.generation(first.pki.trust().current())).isEqualTo(2);
  }

  @Test
  void nodeFollowsSeveralMissedRotationsButNoGap() throws Exception {
    TrustStore trust = fleet.join("web", ONCE).pki.trust();
    for (int i = 0; i < 2; i++) {
      rotate(first);
      first.pki.trust().retireReplacedRoots();
    }
    List<String> rotations = first.pki.trust().rotations();
    trust.adopt(rotations.subList(1, 2));
    assertThat(trust.roots()).hasSize(1);
    trust.adopt(rotations.reversed());
    assertThat(trust.current()).isEqualTo(first.pki.trust().current());
  }

  @Test
  void foreignAlteredAndMalformedRotationsAreIgnored(@TempDir Path elsewhere) throws Exception {
    TrustStore trust = fleet.join("web", ONCE).pki.trust();
    Host foreign = new Fleet(elsewhere).first;
    rotate(foreign);
    rotate(first);
    var altered = new ArrayList<>(Chains.decode(first.pki.trust().rotations().getFirst()));
    altered.set(0, foreign.pki.trust().current());

    trust.adopt(
        List.of(foreign.pki.trust().rotations().getFirst(), Chains.encode(altered), "", "x,y,z"));

    assertThat(trust.roots()).hasSize(1);
  }

  @Test
  void rotationWithASignersIntermediateAsItsCrossCertificateIsIgnored() throws Exception {
    SigningKeys.Issuer signer = fleet.join("second", SIGNER).signer.issuer();
    X509Certificate intermediate = signer.credentials().certificate();
    X509Certificate forged = laterRoot(signer.authority(), intermediate.getPublicKey());
    var rotation = new ArrayList<>(List.of(forged));
    rotation.addAll(signer.path());
    rotation.add(signer.root());

    first.pki.trust().adopt(List.of(Chains.encode(rotation)));

    assertThat(first.pki.trust().roots()).containsExactly(signer.root());
  }

  @Test
  void rotationWhoseRootHasTheCertifiedKeyButAnotherSignatureIsIgnored() throws Exception {
    TrustStore trust = fleet.join("web", ONCE).pki.trust();
    rotate(first);
    var rotation = new ArrayList<>(Chains.decode(first.pki.trust().rotations().getFirst()));
    X509Certificate real = rotation.getFirst();
    var impostor =
        CertificateAuthority.create(Chains.nameOf(real), fleet.now, fleet.now.plus(Fleet.YEAR));
    rotation.set(0, laterRoot(impostor, real.getPublicKey()));

    trust.adopt(List.of(Chains.encode(rotation)));

    assertThat(trust.roots()).containsExactly(rotation.getLast());
  }

  private X509Certificate laterRoot(CertificateAuthority issuer, PublicKey key) {
    String name = CertificateAuthority.ROOT_NAME + " 9 forged";
    return issuer.certifyAuthority(name, key, true, fleet.now, fleet.now.plus(Fleet.YEAR));
  }

  @Test
  void signerThatMissedARotationStopsSigning() throws Exception {
    Host second = fleet.join("second", SIGNER);
    rotate(first);
    first.renewAt(first);
    first.report(line -> line);
    first.sync();
    second.pki.trust().adopt(first.pki.trust().rotations());
    second.exchange.receive();

    assertThatThrownBy(second.signer::serviceCredentials).hasMessageContaining("was retired");
    second.pki.trust().retireReplacedRoots();
    assertThatThrownBy(second.signer::issuer).hasMessageContaining("ca add-signer");
  }

  @Test
  void restoredRecordsDoNotReadmitAHostThatWasRevokedBeforeARotation() throws Exception {
    Host lost = fleet.join("lost", ONCE).start().stop();
    Map<String, String> backup = fleet.read(Cluster.NODES);
    revokeAndRotateTwoDaysLater("lost");

    fleet.update(Cluster.REVOCATIONS, Map::clear);
    fleet.update(Cluster.NODES, all -> all.putAll(backup));
    first.sync();

    assertThatThrownBy(() -> lost.renewAt(first)).hasMessageContaining("was revoked");
  }

  @Test
  void revocationOfASignerIsDiscardedAfterARotationOnceItsCertificateHasExpired() throws Exception {
    Host second = fleet.join("second", SIGNER).start().stop();
    revokeAndRotateTwoDaysLater("second");
    assertThat(first.sync()).contains(second.subject.id());

    fleet.advanceDays(2 * 365);

    assertThat(first.sync()).doesNotContain(second.subject.id());
    assertThatThrownBy(() -> second.renewAt(first)).hasMessageContaining("has expired");
  }

  @Test
  void revokedMemberIsNotMistakenForAnOldRelease() throws Exception {
    Host stolen = fleet.join("stolen", ONCE).start();
    first.revoke("stolen");

    assertThat(first.pki.roster().revokedMembers()).containsExactly(stolen.endpoint);
  }

  private void revokeAndRotateTwoDaysLater(String name) throws Exception {
    first.revoke(name);
    first.sync();
    fleet.advanceDays(2);
    rotate(first);
    first.renewAt(first);
    first.report(line -> line);
    first.sync();
    first.pki.trust().retireReplacedRoots();
    first.sync();
  }

  private void rotate(Host signer) throws Exception {
    signer.pki.keys().rotate(signer.pki.keys().requireRoot(), signer.subject, fleet.now);
  }
}

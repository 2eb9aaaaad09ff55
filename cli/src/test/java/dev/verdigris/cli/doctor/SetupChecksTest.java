package dev.verdigris.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.MemberReply;
import dev.verdigris.pki.CertifiedNodeReply;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SetupChecksTest {
  @Test
  void reportsMembersWithAnotherReleaseOrWithNone() {
    var same = MemberReply.fromJson(Map.of("name", "a", "release", "0.6.0"));
    var newer = MemberReply.fromJson(Map.of("name", "b", "release", "0.6.1"));
    var older = MemberReply.fromJson(Map.of("name", "c"));
    var withoutDiscovery = MemberReply.fromJson(Map.of());

    assertThat(SetupChecks.releases("0.6.0", List.of(same, withoutDiscovery))).isEmpty();
    assertThat(SetupChecks.releases("0.6.0", List.of(same, newer, older)).getFirst().problem())
        .endsWith("0.5.0 or earlier on c; 0.6.1 on b");
  }

  @Test
  void reportsTheOnlySignerOfSeveralNodes() {
    CertifiedNodeReply signer = node(true, false);

    assertThat(SetupChecks.signers(List.of(signer))).isEmpty();
    assertThat(SetupChecks.signers(List.of(signer, signer))).isEmpty();
    assertThat(SetupChecks.signers(List.of(signer, node(true, true), node(false, false))))
        .hasSize(1);
  }

  private static CertifiedNodeReply node(boolean isSigner, boolean isRevoked) {
    return CertifiedNodeReply.fromJson(
        Map.of("name", "a", "signer", isSigner, "revoked", isRevoked));
  }
}

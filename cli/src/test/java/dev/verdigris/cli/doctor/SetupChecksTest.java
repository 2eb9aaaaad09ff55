package dev.verdigris.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SetupChecksTest {
  @Test
  void reportsMembersWithAnotherReleaseOrWithNone() {
    var same = new AdminResponse(Map.of("name", "a", "release", "0.6.0"));
    var newer = new AdminResponse(Map.of("name", "b", "release", "0.6.1"));
    var older = new AdminResponse(Map.of("name", "c"));
    var withoutDiscovery = new AdminResponse(Map.of());

    assertThat(SetupChecks.releases("0.6.0", List.of(same, withoutDiscovery))).isEmpty();
    assertThat(SetupChecks.releases("0.6.0", List.of(same, newer, older)).getFirst().problem())
        .endsWith("0.5.0 or earlier on c; 0.6.1 on b");
  }

  @Test
  void reportsTheOnlySignerOfSeveralNodes() {
    AdminResponse signer = node(true, false);

    assertThat(SetupChecks.signers(List.of(signer))).isEmpty();
    assertThat(SetupChecks.signers(List.of(signer, signer))).isEmpty();
    assertThat(SetupChecks.signers(List.of(signer, node(true, true), node(false, false))))
        .hasSize(1);
  }

  private static AdminResponse node(boolean isSigner, boolean isRevoked) {
    return new AdminResponse(Map.of("name", "a", "signer", isSigner, "revoked", isRevoked));
  }
}

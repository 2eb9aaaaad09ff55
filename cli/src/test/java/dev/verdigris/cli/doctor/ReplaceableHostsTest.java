package dev.verdigris.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.MembershipStateReply;
import dev.verdigris.admin.UnreachablePeerReply;
import dev.verdigris.pki.CertifiedNodeReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplaceableHostsTest {
  private static final String PEER = "192.0.2.9:8787";
  private static final String OTHER = "192.0.2.1:8787";

  private static MembershipStateReply member(String address, String state) {
    return MembershipStateReply.fromJson(Map.of("id", Map.of("addr", address), "state", state));
  }

  private static CertifiedNodeReply certificate(String address, boolean isUnattended) {
    return CertifiedNodeReply.fromJson(
        Map.of("addr", address, "revoked", false, "unattended", isUnattended));
  }

  @ParameterizedTest
  @CsvSource({
    "unattended, Down, Alive, true",
    "unattended, forgotten, Alive, true",
    "expired, forgotten, Alive, true",
    "expired, Down, Alive, false",
    "attended, Down, Alive, false",
    "attended, forgotten, Alive, false",
    "unattended, Alive, Alive, false",
    "unattended, Down, Down, false",
    "unmanaged, forgotten, Alive, false"
  })
  void onlyAnUnattendedHostThatIsGoneIsNoFault(
      String certificate, String state, String otherState, boolean isReplaceable) {
    var members = new ArrayList<>(List.of(member(OTHER, otherState)));
    if (!state.equals("forgotten")) {
      members.add(member(PEER, state));
    }
    List<CertifiedNodeReply> certified =
        switch (certificate) {
          case "unmanaged" -> List.of();
          case "expired" -> List.of(certificate(OTHER, false));
          default ->
              List.of(
                  certificate(OTHER, false), certificate(PEER, certificate.equals("unattended")));
        };
    var hosts = new ReplaceableHosts(members, certified);
    var peer =
        UnreachablePeerReply.fromJson(Map.of("addr", PEER, "why", "no response", "seconds", 70L));

    assertThat(hosts.contains(peer)).isEqualTo(isReplaceable);
    assertThat(hosts.examine(List.of(peer), new HostNames(List.of())))
        .hasSize(isReplaceable ? 1 : 0)
        .allMatch(found -> found.level() == Finding.Level.NOTICE && found.problem().contains(PEER));
  }
}

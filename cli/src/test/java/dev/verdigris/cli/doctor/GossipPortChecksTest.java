package dev.verdigris.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.HostReply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class GossipPortChecksTest {
  @Test
  void reportsOnlyTheRunningMembersThatDoNotRespond() {
    List<HostReply> hosts =
        List.of(
            host("open", "192.0.2.1:8787", "alive", "alive"),
            host("blocked", "192.0.2.2:8787", "alive", "alive"),
            host("dead", "192.0.2.3:8787", "down", "down"),
            host("cut-off", "192.0.2.4:8787", "unreachable", "alive"));

    assertThat(GossipPortChecks.examine(hosts, "192.0.2.1:8787"::equals))
        .singleElement()
        .asString()
        .contains("TCP", "1 running member: blocked at 192.0.2.2:8787");
    assertThat(GossipPortChecks.examine(hosts, _ -> true)).isEmpty();
  }

  @Test
  void listeningPortResponds() throws IOException {
    try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      assertThat(GossipPortChecks.responds("127.0.0.1:" + server.getLocalPort())).isTrue();
    }
  }

  private static HostReply host(String name, String address, String state, String agent) {
    return new HostReply(name, "", address, state, null, agent, false, "", "member", null, false);
  }
}

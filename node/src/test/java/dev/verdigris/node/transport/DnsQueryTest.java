package dev.verdigris.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.node.settings.BootstrapPeer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class DnsQueryTest {
  @Test
  void shortServiceNameIsLookedUpInSearchDomains() throws IOException {
    try (var dns = DnsServer.answering("10.0.0.7")) {
      InetSocketAddress server = BootstrapPeer.parse("db@" + dns.address()).resolver();

      DnsQuery.srvTargets("_gossip", server, List.of("cluster.test"));

      assertThat(dns.queriedNames()).contains("_gossip.cluster.test");
    }
  }
}

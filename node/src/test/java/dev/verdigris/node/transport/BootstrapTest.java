package dev.verdigris.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.protocol.Input;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BootstrapTest {
  private static Input.BootstrapResolved resolveAll(String self, int port, String... peers) {
    var address = new InetSocketAddress(InetAddress.ofLiteral(self), port);
    return new Bootstrap(List.of(peers), address).resolve();
  }

  private static List<String> resolve(String self, int port, String... peers) {
    return resolveAll(self, port, peers).addresses().stream().map(Object::toString).toList();
  }

  @Test
  void acceptsIpLiterals() {
    assertThat(resolve("127.0.0.1", 1, "10.0.0.1:8787", "10.0.0.2"))
        .containsExactly("10.0.0.1:8787", "10.0.0.2:4001");
    assertThat(resolve("::1", 1, "[2001:db8::1]:9", "2001:db8::2"))
        .containsExactly("[2001:db8::1]:9", "[2001:db8::2]:4001");
  }

  @Test
  void skipsRetiredPeersAndUsesSubstitutesOnlyIfNoneRemains() {
    var self = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    var bootstrap = new Bootstrap(List.of("127.0.0.1:2", "127.0.0.1:3"), self);
    List<String> substitutes = List.of("127.0.0.1:4");
    assertThat(bootstrap.retire(Set.of("127.0.0.1:9"), substitutes)).isFalse();
    assertThat(bootstrap.retire(Set.of("127.0.0.1:2"), substitutes)).isTrue();
    assertThat(bootstrap.resolve().addresses()).hasToString("[127.0.0.1:3]");
    bootstrap.setPeers(List.of("127.0.0.1:2"));
    assertThat(bootstrap.resolve().addresses()).hasToString("[127.0.0.1:4]");
    bootstrap.setPeers(List.of());
    assertThat(bootstrap.resolve().addresses()).isEmpty();
  }

  @Test
  void resolvesHostName() {
    assertThat(resolve("127.0.0.2", 1, "localhost:7")).containsExactly("127.0.0.1:7");
  }

  @Test
  void excludesOwnAddressAndOtherIpFamily() {
    assertThat(resolve("127.0.0.1", 5, "127.0.0.1:5", "[::1]:6", "127.0.0.1:6"))
        .containsExactly("127.0.0.1:6");
    assertThat(resolve("10.0.0.1", 5, "127.0.1.1:5", "127.0.1.1:6")).containsExactly("127.0.1.1:6");
  }

  @Test
  void skipsUnresolvableEntries() {
    assertThat(resolve("127.0.0.1", 5, "no.such.host.invalid:1", "127.0.0.1:port", "127.0.0.1:6"))
        .containsExactly("127.0.0.1:6");
  }

  @Test
  void reportsCauseForEachUnresolvedEntry() {
    var unresolved =
        resolveAll(
                "127.0.0.1",
                5,
                "127.0.0.1:5",
                "127.0.0.1:6",
                "127.0.0.1:port",
                "[::1]:6",
                "no.such.host.invalid:1")
            .unresolved();
    assertThat(unresolved).containsOnlyKeys("127.0.0.1:port", "[::1]:6", "no.such.host.invalid:1");
    assertThat(unresolved.get("[::1]:6")).contains("no IPv4 address");
    assertThat(unresolved.get("127.0.0.1:port")).contains("HOST[:PORT]");
  }

  @Test
  void queriesTheResolverSpecifiedInTheEntry() throws IOException {
    try (var dns = DnsServer.answering("10.0.0.7", "10.0.0.8", "10.0.0.9")) {
      assertThat(
              resolve(
                  "127.0.0.1",
                  1,
                  "nodes.cluster.test:77@" + dns.address(),
                  "nodes.cluster.test@" + dns.address()))
          .containsExactlyInAnyOrder(
              "10.0.0.7:77",
              "10.0.0.8:77",
              "10.0.0.9:77",
              "10.0.0.7:4001",
              "10.0.0.8:4001",
              "10.0.0.9:4001");
      assertThat(dns.queriedNames()).containsOnly("nodes.cluster.test");
    }
  }

  @Test
  void usesPortsFromSrvRecords() throws IOException {
    try (var dns = DnsServer.answering("10.0.0.7", "10.0.0.8")) {
      assertThat(resolve("127.0.0.1", 1, "_gossip._udp.cluster.test@" + dns.address()))
          .containsExactlyInAnyOrder("10.0.0.7:7001", "10.0.0.8:7001");
      assertThat(dns.queriedNames()).containsOnly("_gossip._udp.cluster.test", "node-1.test");
    }
  }

  @Test
  void queriesRecordsOfTheLocalIpFamily() throws IOException {
    try (var dns = DnsServer.answering("2001:db8::7", "2001:db8::8")) {
      assertThat(resolve("::1", 1, "nodes.cluster.test@" + dns.address()))
          .containsExactlyInAnyOrder("[2001:db8::7]:4001", "[2001:db8::8]:4001");
    }
  }

  @Test
  void failingOrMalformedResolverDoesNotAffectOtherEntries() throws IOException {
    try (var dns = DnsServer.answering()) {
      assertThat(
              resolve(
                  "127.0.0.1",
                  5,
                  "nodes.cluster.test@" + dns.address(),
                  "nodes.cluster.test@resolver.test",
                  "@",
                  "127.0.0.1:6"))
          .containsExactly("127.0.0.1:6");
    }
  }
}

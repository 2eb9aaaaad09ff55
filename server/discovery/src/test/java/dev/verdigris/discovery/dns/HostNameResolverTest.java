package dev.verdigris.discovery.dns;

import static dev.verdigris.discovery.dns.DnsFixture.records;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.queries.QueryIndex;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;

/// The recursor is a second server, whose domain is `test`.
class HostNameResolverTest {
  private final DnsFixture dns = DnsFixture.ready();
  private final DnsFixture remote = DnsFixture.ready();
  private DnsServer recursor;

  @BeforeEach
  void start() throws IOException {
    recursor =
        new DnsServer(
            List.of(DnsFixture.ANY_PORT),
            new Responder(
                remote.catalog,
                () -> QueryIndex.EMPTY,
                List.of(),
                config("test", List.of()),
                remote.stats),
            DnsServer.TcpLimits.DEFAULT,
            remote.stats,
            SocketBinder.withoutStore(),
            CompletableFuture.completedFuture(null));
    use(recursor.addresses());
    dns.register("a", Service.of("db", "db", "b.node.test", 5432));
  }

  private void use(List<InetSocketAddress> recursors) {
    dns.responder.recursors().close();
    dns.responder =
        new Responder(
            dns.catalog, () -> QueryIndex.EMPTY, List.of(), config("consul", recursors), dns.stats);
  }

  private static DnsConfig config(String domain, List<InetSocketAddress> recursors) {
    return new DnsConfig(List.of(), domain, 30, false, true, 512, List.of(), recursors);
  }

  @AfterEach
  void stop() {
    dns.responder.recursors().close();
    recursor.close();
  }

  @Test
  void addsTheAddressOfAHostNameAndCachesIt() {
    assertThat(dns.lookup("db.service.consul", "A")).isEqualTo("A 10.0.0.2; CNAME b.node.test.");
    assertThat(records(dns.send("db.service.consul", "SRV"), Section.ADDITIONAL))
        .containsExactly("A 10.0.0.2");
    assertThat(remote.stats.responses(Rcode.NOERROR)).isEqualTo(1);
  }

  @Test
  void refusesNamesThatAClientChooses() {
    assertThat(dns.lookup("b.node.test", "A")).isEqualTo("REFUSED");
    assertThat(remote.stats.responses(Rcode.NOERROR)).isZero();
  }

  @Test
  @Tag("long")
  void secondRecursorGetsTheQueryOnlyAfterConsulsTimeout() throws Exception {
    try (var slow = new ScriptedRecursor(DnsFixture.ANY_PORT);
        var second = new ScriptedRecursor(DnsFixture.ANY_PORT)) {
      use(List.of(slow.address(), second.address()));
      long start = System.nanoTime();
      Thread lookup = Thread.ofVirtual().start(() -> dns.lookup("db.service.consul", "A"));

      second.receive("b.node.test");

      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(2));
      lookup.join();
    }
  }

  @Test
  void silentRecursorIsSkippedOrLeavesTheAliasAlone() throws IOException {
    try (var silent = new DatagramSocket(DnsFixture.ANY_PORT)) {
      var address = (InetSocketAddress) silent.getLocalSocketAddress();
      use(List.of(address));
      assertThat(dns.lookup("db.service.consul", "A")).isEqualTo("CNAME b.node.test.");

      use(List.of(address, recursor.addresses().getFirst()));
      DnsFixture.await().until(() -> dns.lookup("db.service.consul", "A").startsWith("A 10.0.0.2"));
    }
  }
}

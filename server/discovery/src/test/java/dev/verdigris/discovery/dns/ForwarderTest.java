package dev.verdigris.discovery.dns;

import static dev.verdigris.discovery.dns.DnsFixture.query;
import static dev.verdigris.discovery.dns.DnsFixture.summary;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.discovery.queries.QueryIndex;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;

/// The recursor is a second server, whose domain is `test`. The addresses of clients are only arguments.
@Timeout(120)
class ForwarderTest {
  private final DnsFixture dns = DnsFixture.ready();
  private final DnsFixture remote = DnsFixture.ready();
  private DnsServer recursor;

  @BeforeEach
  void start() throws IOException {
    recursor =
        new DnsServer(
            List.of(DnsFixture.ANY_PORT),
            responder(remote, config("test", List.of())),
            DnsServer.TcpLimits.DEFAULT,
            remote.stats,
            SocketBinder.withoutStore(),
            CompletableFuture.completedFuture(null));
    dns.responder = responder(dns, config("consul", recursor.addresses()));
  }

  @AfterEach
  void stop() {
    dns.responder.recursors().close();
    recursor.close();
  }

  private static Responder responder(DnsFixture fixture, DnsConfig config) {
    return new Responder(fixture.catalog, () -> QueryIndex.EMPTY, List.of(), config, fixture.stats);
  }

  static DnsConfig config(String domain, List<InetSocketAddress> recursors) {
    return new DnsConfig(
        List.of(),
        domain,
        30,
        false,
        true,
        1_232,
        List.of(),
        recursors,
        !recursors.isEmpty(),
        List.of(Objects.requireNonNull(Network.parse("192.0.2.128/25"))));
  }

  /// Repeats a query that has timed out on a busy machine.
  private Message send(Message query, Transport transport, String client) {
    return DnsFixture.await()
        .until(
            () ->
                DnsFixture.parse(
                    Objects.requireNonNull(
                            dns.responder.respond(
                                query.toWire(),
                                transport,
                                InetAddress.ofLiteral(client),
                                Runnable::run))
                        .join()),
            response -> response.getRcode() != Rcode.SERVFAIL);
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1, b.node.test, A 10.0.0.2",
    "::1, none.node.test, NXDOMAIN",
    "192.0.2.128, b.node.test, A 10.0.0.2",
    "192.0.2.255, b.node.test, A 10.0.0.2",
    "192.0.2.127, b.node.test, REFUSED",
    "::c000:280, b.node.test, REFUSED",
    "192.0.2.1, 9.2.0.192.in-addr.arpa, REFUSED"
  })
  void forwardsOnlyForLoopbackAndListedNetworks(String client, String name, String expected) {
    Message query = query(name, "A");
    Message response = send(query, Transport.UDP, client);

    assertThat(summary(response)).isEqualTo(expected);
    assertThat(response.getHeader().getID()).isEqualTo(query.getHeader().getID());
    assertThat(response.getHeader().getFlag(Flags.AA)).isEqualTo(!expected.equals("REFUSED"));
    assertThat(
            send(query("a.node.consul", "A"), Transport.UDP, client).getHeader().getFlag(Flags.RA))
        .isEqualTo(!expected.equals("REFUSED"));
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1, b.node.test, the client is not in discovery.dns_forward_networks",
    "192.0.2.1, 9.2.0.192.in-addr.arpa, the client is not in discovery.dns_forward_networks",
    "127.0.0.1, b.node.test, the query does not request recursion"
  })
  void refusalSaysWhyTheQueryIsNotForwarded(String client, String name, String reason) {
    Message query = query(name, "A");
    query.getHeader().unsetFlag(Flags.RD);
    query.removeAllRecords(Section.ADDITIONAL);
    query.addRecord(new OPTRecord(1_232, 0, 0), Section.ADDITIONAL);

    Message response = send(query, Transport.UDP, client);

    assertThat(response.getRcode()).isEqualTo(Rcode.REFUSED);
    assertThat(response.getOPT().getOptions(EDNSOption.Code.EDNS_EXTENDED_ERROR))
        .singleElement()
        .isInstanceOfSatisfying(
            ExtendedErrorCodeOption.class, error -> assertThat(error.getText()).endsWith(reason));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0/0", "::/0", "10.0.0.0/33", "10.0.0.0", "host/8", ""})
  void rejectsInvalidOrUnlimitedNetwork(String text) {
    assertThat(Network.parse(text)).isNull();
  }

  @Test
  void doesNotForwardItsOwnDomainOrZoneTransfers() {
    assertThat(dns.lookup("none.service.consul", "A")).isEqualTo("NXDOMAIN");
    assertThat(dns.lookup("test", "AXFR")).isEqualTo("REFUSED");
    assertThat(remote.stats.responses(Rcode.REFUSED)).isZero();
  }

  @Test
  void largeResponseIsTruncatedOverUdpAndCompleteOverTcp() {
    remote.registerMany("big", 200);
    Message query = query("big.service.test", "SRV");

    Message truncated = send(query, Transport.UDP, "::1");
    assertThat(truncated.getHeader().getFlag(Flags.TC)).isTrue();
    assertThat(truncated.getSection(Section.ANSWER)).isNotEmpty();
    assertThat(send(query, Transport.TCP, "::1").getSection(Section.ANSWER)).hasSize(200);
  }

  @Test
  void loopEndsAfterOneRound() throws IOException {
    recursor.setResponder(responder(remote, config("test", recursor.addresses())));

    assertThat(exchange("loop.example", Transport.TCP).rcode()).isEqualTo(Rcode.SERVFAIL);
    assertThat(remote.stats.responses(Rcode.SERVFAIL)).isBetween(1L, 2L);
  }

  @Test
  void stoppingServerAnswersTheQueriesThatItHasRead() throws Exception {
    try (var slow = new ScriptedRecursor(DnsFixture.ANY_PORT)) {
      recursor.setResponder(responder(remote, config("test", List.of(slow.address()))));
      var response = new FutureTask<>(() -> exchange("a.example", Transport.UDP));
      Thread.startVirtualThread(response);
      var received = slow.receive("a.example");

      Thread stopper = Thread.startVirtualThread(() -> recursor.close(Duration.ofMinutes(1)));
      DnsFixture.await().until(() -> stopper.getState() != Thread.State.RUNNABLE);
      recursor.awaitResponsive();
      received.respond(Rcode.NXDOMAIN);

      assertThat(response.get().rcode()).isEqualTo(Rcode.NXDOMAIN);
      stopper.join();
    }
  }

  private WireMessage exchange(String name, Transport transport) throws IOException {
    WireMessage query = WireMessage.of(query(name, "A").toWire());
    return DnsClient.exchange(
        recursor.addresses().getFirst(), query, transport, Duration.ofMinutes(1));
  }
}

package dev.verdigris.discovery.dns;

import static dev.verdigris.discovery.dns.DnsFixture.ANY_PORT;
import static dev.verdigris.discovery.dns.DnsFixture.await;
import static dev.verdigris.discovery.dns.DnsFixture.query;
import static dev.verdigris.discovery.dns.DnsFixture.withEdns;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.io.ReservedPort;
import dev.verdigris.node.status.NodeProblem;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.ARecord;
import org.xbill.DNS.CookieOption;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;

/// Forwards to recursors that are slow, dead or wrong.
@Timeout(120)
class ForwarderFaultsTest {
  private static final Duration NEVER = Duration.ofMinutes(5);
  private static final Duration SOON = Duration.ofMillis(50);

  private final ScriptedRecursor first = new ScriptedRecursor(ReservedPort.reserve().address());
  private final ScriptedRecursor second = new ScriptedRecursor(ANY_PORT);
  private final DnsConfig config =
      ForwarderTest.config("consul", List.of(first.address(), second.address()));
  private final Recursors recursors = new Recursors(config.recursors());
  private Forwarder forwarder = withStagger(NEVER);

  @AfterEach
  void close() {
    recursors.close();
    first.close();
    second.close();
  }

  @Test
  void eachQueryGetsANewIdAndPort() throws IOException {
    var ids = new HashSet<Integer>();
    var senders = new HashSet<SocketAddress>();
    Message query = query("a.test", "A");
    for (int i = 0; i < 20; i++) {
      var response = forward(query);
      var received = first.receive("a.test");
      ids.add(received.query().getHeader().getID());
      senders.add(received.sender());
      received.respond(Rcode.NOERROR);
      response.join();
    }

    assertThat(ids).hasSizeGreaterThan(15);
    assertThat(senders).hasSizeGreaterThan(15);
  }

  @Test
  void changesOnlyTheId() throws IOException {
    Message query = withCookie(1);
    query.getHeader().setFlag(Flags.AD);
    var response = forward(query);
    var received = first.receive("a.test");
    byte[] sent = received.response(Rcode.NOERROR).toWire();
    received.send(sent);

    int id = received.query().getHeader().getID();
    query.getHeader().setID(id);
    assertThat(received.query().toWire()).isEqualTo(query.toWire());
    assertThat(response.join().toBytes(id)).isEqualTo(sent);
  }

  @Test
  void ignoresDatagramsThatAreNotTheResponse() throws IOException {
    var response = forward(query("a.test", "A"));
    var received = first.receive("a.test");
    Message wrong = received.response(Rcode.NOERROR);
    byte[] right = wrong.toWire();
    for (int length = 0; length < right.length; length++) {
      received.send(Arrays.copyOf(right, length));
    }
    received.send(received.query().toWire());
    received.send(WireMessage.of(right).toBytes(wrong.getHeader().getID() ^ 1));
    wrong.removeAllRecords(Section.QUESTION);
    received.send(wrong.toWire());
    wrong.addRecord(query("b.test", "A").getQuestion(), Section.QUESTION);
    received.send(wrong.toWire());
    received.respond(Rcode.NXDOMAIN);

    assertThat(response.join().rcode()).isEqualTo(Rcode.NXDOMAIN);
  }

  @Test
  void relaysTheFirstErrorSoThatTheClientCanRetryWithoutEdns() throws IOException {
    var response = forward(withCookie(1));
    var received = first.receive("a.test");
    Message headerOnly = received.response(Rcode.FORMERR);
    headerOnly.removeAllRecords(Section.QUESTION);
    headerOnly.removeAllRecords(Section.ADDITIONAL);
    received.send(headerOnly.toWire());
    second.receive("a.test").respond(Rcode.REFUSED);

    assertThat(response.join().rcode()).isEqualTo(Rcode.FORMERR);
    assertThat(recursors.byPreference()).noneMatch(Recursor::isSuspected);
  }

  @Test
  void udpSizeLimitHoldsEvenIfTheRecursorIgnoresIt() throws IOException {
    Message query = withEdns(query("a.test", "A"), new OPTRecord(4_096, 0, 0));
    var address = new ARecord(query.getQuestion().getName(), DClass.IN, 0, new byte[4]);
    query.addRecord(address, Section.AUTHORITY);
    var response = forward(query);
    var received = first.receive("a.test");
    assertThat(received.query().getOPT().getPayloadSize()).isEqualTo(config.udpBytesMax());
    Message large = received.response(Rcode.NOERROR);
    for (int i = 0; i < 100; i++) {
      large.addRecord(address, Section.ANSWER);
    }
    received.send(large.toWire());

    assertThat(response.join().length()).isLessThan(config.udpBytesMax());
    assertThat(response.join().hasFlag(Flags.TC)).isTrue();
    assertThat(response.join().parse().getQuestion()).isEqualTo(query.getQuestion());
  }

  @Test
  void queryWithAnotherCookieGetsItsOwnResponseFromTheRecursorThatAnswered() throws IOException {
    var one = forward(withCookie(1));
    var other = forward(withCookie(2));
    first.receive("a.test").respond(Rcode.SERVFAIL);
    second.receive("a.test").respond(Rcode.NOERROR);
    second.receive("a.test").respond(Rcode.NOERROR);

    assertThat(one.join().parse().getOPT()).isEqualTo(withCookie(1).getOPT());
    assertThat(other.join().parse().getOPT()).isEqualTo(withCookie(2).getOPT());
  }

  @Test
  void loopEndsAlthoughTheRecursorRewritesTheQuery() throws IOException {
    var _ = forward(withCookie(1));
    var received = first.receive("a.test");
    var returned = forward(withCookie(2));
    received.respond(Rcode.SERVFAIL);
    second.receive("a.test").respond(Rcode.SERVFAIL);

    assertThatThrownBy(returned::get).hasMessageContaining("the same question has just failed");
  }

  @Test
  void lostDatagramIsSentAgain() throws IOException {
    forwarder = withStagger(SOON);
    var response = forward(query("a.test", "A"));
    var _ = first.receive("a.test");
    first.receive("a.test").respond(Rcode.NXDOMAIN);

    assertThat(response.join().rcode()).isEqualTo(Rcode.NXDOMAIN);
  }

  @Test
  void silentRecursorComesLastUntilItRespondsToAProbe() throws IOException {
    forwarder = withStagger(SOON);
    resolveAt(second, "slow.test");
    forwarder = withStagger(NEVER);
    resolveAt(second, "next.test");

    answerProbes(first);
    resolveAt(first, "internal.test");
  }

  @Test
  void deadRecursorIsAProblemUntilItReturns() throws IOException {
    InetSocketAddress address = first.address();
    first.close();
    forwarder = withStagger(SOON);
    resolveAt(second, "a.test");

    NodeProblem problem = await().until(recursors::problems, all -> all.size() == 1).getFirst();
    assertThat(problem.message()).contains("127.0.0.1:" + address.getPort(), "closed");
    try (var restarted = new ScriptedRecursor(address)) {
      answerProbes(restarted);
    }
    assertThat(recursors.problems()).isEmpty();
  }

  @Test
  void queriesBeyondTheLimitsFailAtOnce() throws IOException {
    assertThat(forward(query("a.test", "A"))).isNotDone();
    assertThat(forward(query("b.test", "A"))).isCompletedExceptionally();
    var equal = forward(query("a.test", "A"));
    assertThat(forward(query("a.test", "A"))).isCompletedExceptionally();

    first.receive("a.test").respond(Rcode.NXDOMAIN);
    assertThat(equal.join().rcode()).isEqualTo(Rcode.NXDOMAIN);
    resolveAt(first, "b.test");
  }

  private Forwarder withStagger(Duration stagger) {
    return new Forwarder(
        recursors, config, new Forwarder.Limits(1, 2, new Recursors.Timing(stagger, NEVER)));
  }

  private CompletableFuture<WireMessage> forward(Message query) {
    return forwarder.forward(
        WireMessage.of(query.toWire()),
        new Query(query.getQuestion(), query.getOPT()),
        Transport.UDP);
  }

  private void resolveAt(ScriptedRecursor recursor, String name) throws IOException {
    var response = forward(query(name, "A"));
    recursor.receive(name).respond(Rcode.NOERROR);
    assertThat(response.join().rcode()).isEqualTo(Rcode.NOERROR);
  }

  /// On a busy machine, the first probe may have timed out.
  private void answerProbes(ScriptedRecursor recursor) {
    await()
        .until(() -> {
          recursor.refuseWaitingProbe();
          return recursors.byPreference().stream().noneMatch(Recursor::isSuspected);
        });
  }

  private static Message withCookie(long cookie) {
    var option = new CookieOption(ByteBuffer.allocate(Long.BYTES).putLong(cookie).array());
    return withEdns(query("a.test", "A"), new OPTRecord(1_232, 0, 0, 0, option));
  }
}

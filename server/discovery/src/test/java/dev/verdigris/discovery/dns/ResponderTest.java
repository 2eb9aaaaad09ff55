package dev.verdigris.discovery.dns;

import static dev.verdigris.discovery.dns.DnsFixture.parse;
import static dev.verdigris.discovery.dns.DnsFixture.query;
import static dev.verdigris.discovery.dns.DnsFixture.records;
import static dev.verdigris.discovery.dns.DnsFixture.withEdns;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.CookieOption;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;

class ResponderTest {
  private static final long FIRST_SEED = Long.getLong("verdigris.dns.seed", 0);
  private static final int SEEDS = Integer.getInteger("verdigris.dns.seeds", 20_000);

  private final DnsFixture dns = DnsFixture.ready();

  /// The header and question have 36 bytes, an OPT record 11, an A record 16 and an SRV record 44.
  @ParameterizedTest
  @CsvSource({
    "29, A, UDP, 0, 29, false",
    "30, A, UDP, 0, 29, false",
    "11, SRV, UDP, 0, 10, true",
    "100, A, UDP, 100, 29, true",
    "100, A, UDP, 1232, 74, true",
    "100, A, UDP, 4096, 100, false",
    "300, A, UDP, 65535, 253, true",
    "100, SRV, UDP, 4096, 92, true",
    "10, SRV, UDP, 0, 10, false",
    "1000, SRV, TCP, 512, 1000, false",
    "5000, A, TCP, 0, 4093, true"
  })
  void sendsTheRecordsThatFitAndSetsTcUnlessAStubResolverAsksForAddresses(
      int instances, String type, Transport transport, int ednsBytes, int answers, boolean isCut) {
    dns.registerMany("big", instances);
    Message query = query("big.service.consul", type);
    if (ednsBytes > 0) {
      withEdns(query, new OPTRecord(ednsBytes, 0, 0));
    }

    Message response = dns.send(query, transport);

    assertThat(new HashSet<>(records(response, Section.ANSWER))).hasSize(answers);
    assertThat(response.getHeader().getFlag(Flags.TC)).isEqualTo(isCut);
    assertThat(response.getOPT() != null).isEqualTo(ednsBytes > 0);
    assertThat(dns.stats.truncated).hasValue(isCut ? 1 : 0);
  }

  @Test
  void addressesOfTargetsBeyondTheReachOfCompressionHaveTheirOwnNames() {
    dns.registerMany("big", 600);

    Message response = dns.send(query("big.service.consul", "SRV"), Transport.TCP);

    assertThat(response.getSection(Section.ADDITIONAL))
        .hasSize(600)
        .allSatisfy(record ->
            assertThat(record.getName())
                .hasToString(
                    HexFormat.of().formatHex(record.rdataToWireCanonical()) + ".addr.dc1.consul."));
  }

  @Test
  void taggedAddressesSupplyTheOtherFamily() {
    var both =
        Map.of(
            "lan_ipv4",
            new Service.TaggedAddress("10.0.0.9", 0),
            "lan_ipv6",
            new Service.TaggedAddress("fd00::9", 0));
    var extras = new Service.Extras(both, List.of(), "", "", "", false);
    dns.register(
        "a",
        new Service(
            "own", "own", List.of(), "fd00::9", 0, Map.of(), Service.Weights.DEFAULT, extras));
    dns.catalog.edit(edit ->
        edit.putNode(
            new Node("c", "c", "10.0.0.3", "dc1", Map.of("lan_ipv6", "fd00::3"), Map.of())));
    dns.register("c", Service.of("plain", "plain", "", 0));
    dns.register("c", Service.of("apart", "apart", "10.0.0.8", 0));

    assertThat(dns.lookup("own.service.consul", "A")).isEqualTo("A 10.0.0.9");
    assertThat(dns.lookup("own.service.consul", "AAAA")).isEqualTo("AAAA fd00:0:0:0:0:0:0:9");
    assertThat(dns.lookup("plain.service.consul", "AAAA")).isEqualTo("AAAA fd00:0:0:0:0:0:0:3");
    assertThat(dns.lookup("c.node.consul", "AAAA")).isEqualTo("AAAA fd00:0:0:0:0:0:0:3");
    assertThat(dns.lookup("apart.service.consul", "AAAA")).isEqualTo("NODATA");
  }

  @Test
  void addressThatIsNoHostGivesNoRecord() {
    dns.register("a", Service.of("app", "app", "/run/app.sock", 0));

    assertThat(dns.lookup("app.service.consul", "A")).isEqualTo("NODATA");
    assertThat(dns.lookup("app.service.consul", "SRV")).isEqualTo("NODATA");
  }

  @Test
  void truncatedResponsesCoverAllInstancesOverTime() {
    dns.registerMany("big", 60);

    var seen = new HashSet<String>();
    for (int i = 0; i < 60; i++) {
      seen.addAll(records(dns.send("big.service.consul", "A"), Section.ANSWER));
    }

    assertThat(seen).hasSize(60);
  }

  @Test
  void failsWithAReasonUntilTheNodeHasCaughtUp() {
    var starting = new DnsFixture();

    Message response =
        starting.send(
            withEdns(query("web.service.consul", "A"), new OPTRecord(1232, 0, 0)), Transport.UDP);

    assertThat(response.getRcode()).isEqualTo(Rcode.SERVFAIL);
    assertThat(response.getOPT().getOptions(EDNSOption.Code.EDNS_EXTENDED_ERROR))
        .singleElement()
        .isInstanceOfSatisfying(
            ExtendedErrorCodeOption.class,
            error -> assertThat(error.getErrorCode()).isEqualTo(ExtendedErrorCodeOption.NOT_READY));
    assertThat(starting.lookup("1.0.0.10.in-addr.arpa", "PTR")).isEqualTo("SERVFAIL");
    starting.catalog.markReady();
    assertThat(starting.lookup("web.service.consul", "A")).isEqualTo("NXDOMAIN");
  }

  @Test
  void rejectsAnUnknownEdnsVersion() {
    Message response =
        dns.send(withEdns(query("a.node.consul", "A"), new OPTRecord(1232, 0, 1)), Transport.UDP);

    assertThat(response.getRcode()).isEqualTo(Rcode.BADVERS);
    assertThat(response.getOPT().getVersion()).isZero();
    assertThat(response.getSection(Section.ANSWER)).isEmpty();
  }

  @Test
  void returnsTheClientSubnetWithScopeZeroAndTheDoBitButNoOtherOption() {
    var subnet = new ClientSubnetOption(24, InetAddress.ofLiteral("192.0.2.0"));
    var edns = new OPTRecord(1232, 0, 0, 0xFFFF, new CookieOption(new byte[8]), subnet);

    OPTRecord own = dns.send(withEdns(query("a.node.consul", "A"), edns), Transport.UDP).getOPT();

    assertThat(own.getOptions()).containsExactly(subnet);
    assertThat(own.getFlags()).isEqualTo(ExtendedFlags.DO);
  }

  @Test
  void stopsAtALoopOfAliases() {
    dns.register("a", Service.of("x", "x", "y.service.consul", 1));
    dns.register("a", Service.of("y", "y", "x.service.consul", 1));

    assertThat(records(dns.send("x.service.consul", "A"), Section.ANSWER))
        .containsExactly("CNAME y.service.consul.", "CNAME x.service.consul.");
  }

  /// The question `0161 00 0001 0001` is `a. IN A`.
  @ParameterizedTest
  @CsvSource({
    "no question, 1234 0000 0000 0000 0000 0000, FORMERR",
    "missing question, 1234 0000 0001 0000 0000 0000, FORMERR",
    "missing question with TC, 1234 0200 0001 0000 0000 0000, FORMERR",
    "two questions, 1234 0000 0002 0000 0000 0000 016100 00010001 016100 00010001, FORMERR",
    "pointer to itself, 1234 0000 0001 0000 0000 0000 c00c 00010001, FORMERR",
    "pointer loop, 1234 0000 0001 0000 0000 0000 0161 c00c 00010001, FORMERR",
    "reserved label type, 1234 0000 0001 0000 0000 0000 4161 00 00010001, FORMERR",
    "missing OPT, 1234 0000 0001 0000 0000 0001 016100 00010001, FORMERR",
    "named OPT, 1234 0000 0001 0000 0000 0001 016100 00010001 c00c 0029 0200 00000000 0000,"
        + " FORMERR",
    "status opcode, 1234 1000 0000 0000 0000 0000, NOTIMP",
    "notify opcode, 1234 2000 0001 0000 0000 0000 016100 00060001, NOTIMP",
    "class CH, 1234 0000 0001 0000 0000 0000 06636f6e73756c00 00100003, REFUSED"
  })
  void rejectsAMessageThatIsNotAPlainQuery(String description, String hex, String rcode) {
    var response =
        dns.responder.respond(
            bytes(hex), Transport.UDP, InetAddress.getLoopbackAddress(), Runnable::run);

    Message parsed = parse(Objects.requireNonNull(response).join());
    assertThat(Rcode.string(parsed.getRcode())).as(description).isEqualTo(rcode);
    assertThat(parsed.getHeader().getID()).isEqualTo(0x1234);
  }

  @Test
  void ignoresResponsesAndMessagesWithoutAHeader() {
    byte[] response = bytes("1234 8000 0001 0000 0000 0000 016100 00010001");

    assertThat(
            dns.responder.respond(
                response, Transport.UDP, InetAddress.getLoopbackAddress(), Runnable::run))
        .isNull();
    assertThat(
            dns.responder.respond(
                new byte[11], Transport.UDP, InetAddress.getLoopbackAddress(), Runnable::run))
        .isNull();
    assertThat(dns.stats.dropped).hasValue(2);
  }

  /// Replay one case with `-Dverdigris.dns.seed=N -Dverdigris.dns.seeds=1`.
  @Test
  void mutatedQueriesGetAWellFormedResponseWithinTheSizeLimit() {
    dns.registerMany("big", 40);
    var subnet = new ClientSubnetOption(24, InetAddress.ofLiteral("192.0.2.0"));
    List<byte[]> corpus =
        List.of(
                query("all.big.service.dc1.consul", "SRV"),
                query("_big._tcp.consul", "A"),
                query("0a000001.addr.consul", "A"),
                query("1.0.0.10.in-addr.arpa", "PTR"),
                query("1." + "0.".repeat(29) + "d.f.ip6.arpa", "PTR"),
                query(("x".repeat(58) + ".").repeat(4) + "node.consul", "TXT"),
                withEdns(
                    query("big.service.consul", "ANY"),
                    new OPTRecord(600, 0, 0, 0, subnet, new CookieOption(new byte[8]))))
            .stream()
            .map(message -> {
              message.getHeader().setID(1);
              return message.toWire();
            })
            .toList();

    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      var random = new SplittableRandom(seed);
      byte[] message = mutate(corpus.get(random.nextInt(corpus.size())), random);
      try {
        checkResponse(message);
      } catch (RuntimeException | AssertionError failure) {
        throw new AssertionError(
            "seed " + seed + ": " + HexFormat.of().formatHex(message), failure);
      }
    }
  }

  private void checkResponse(byte[] message) {
    var pending =
        dns.responder.respond(
            message, Transport.UDP, InetAddress.getLoopbackAddress(), Runnable::run);
    if (message.length < 12 || message[2] < 0) {
      assertThat(pending).isNull();
      return;
    }
    byte[] bytes = Objects.requireNonNull(pending).join();
    Message response = parse(bytes);
    assertThat(response.numBytes()).isEqualTo(bytes.length);
    assertThat(Arrays.copyOf(bytes, 2)).isEqualTo(Arrays.copyOf(message, 2));
    assertThat(response.getHeader().getFlag(Flags.QR)).isTrue();
    int accepted = response.getOPT() == null ? 0 : parse(message).getOPT().getPayloadSize();
    assertThat(bytes.length).isLessThanOrEqualTo(Math.max(512, accepted));
    assertThat(dns.responder.hasFailed()).isFalse();
  }

  private static byte[] mutate(byte[] original, RandomGenerator random) {
    byte[] message = original.clone();
    for (int edits = random.nextInt(1, 4); edits > 0 && message.length > 0; edits--) {
      int at = random.nextInt(message.length);
      switch (random.nextInt(6)) {
        case 0 -> message = Arrays.copyOf(message, random.nextInt(message.length + 8));
        case 1 -> message[at] = (byte) 0xC0;
        case 2 -> message[at] = (byte) random.nextInt(4);
        case 3 -> message[at] ^= (byte) (1 << random.nextInt(8));
        case 4 -> System.arraycopy(message, at, message, at / 2, (message.length - at) / 2);
        default -> message[at] = (byte) random.nextInt();
      }
    }
    return message;
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex.replace(" ", ""));
  }
}

package dev.verdigris.discovery.dns;

import static dev.verdigris.discovery.dns.DnsFixture.records;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.catalog.LimitedCatalogs;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.queries.QueryIndex;
import dev.verdigris.healthprotocol.OwnerStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;

class CatalogZoneTest {
  private final DnsFixture dns = DnsFixture.ready();

  @BeforeEach
  void register() {
    dns.register("a", Service.of("web", "Web", "", 80, "Blue", "v1.2"));
    dns.register("b", Service.of("web", "web", "10.1.0.2", 81));
    dns.register("far", Service.of("web", "web", "", 82));
    dns.register("a", Service.of("six", "six", "fd00::1", 80));
    dns.register("a", Service.of("rds", "rds", "db.example.com", 5432));
    dns.register("a", Service.of("alias", "alias", "b.node.consul", 80));
    dns.register("a", Service.of("twin-1", "twin", "", 1));
    dns.register("a", Service.of("twin-2", "twin", "", 2));
    dns.register("a", Service.of("node", "node", "", 3));
    dns.catalog.edit(edit -> edit.putNode(Node.of("c.example.com", "10.0.0.3")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          web.service.consul | A | A 10.0.0.1; A 10.1.0.2
          WEB.Service.DC1.Consul | A | A 10.0.0.1; A 10.1.0.2
          web.service.dc1.dc.consul | A | A 10.0.0.1; A 10.1.0.2
          web.service.consul | ANY | A 10.0.0.1; A 10.1.0.2
          web.service.dc2.consul | A | A 10.9.0.1
          web.service.dc2.consul | SRV | SRV 1 1 82 far.node.dc2.consul.
          web.service.dc3.consul | A | NXDOMAIN
          web.service.consul | AAAA | NODATA
          web.service.consul | TXT | NODATA
          web.service.consul | SOA | NODATA
          web.service.consul | SRV | SRV 1 1 80 a.node.dc1.consul.; SRV 1 1 81 0a010002.addr.dc1.consul.
          blue.web.service.consul | A | A 10.0.0.1
          v1.2.web.service.consul | A | A 10.0.0.1
          2.web.service.consul | A | NODATA
          green.web.service.consul | A | NXDOMAIN
          _web._tcp.consul | A | A 10.0.0.1; A 10.1.0.2
          _web._tcp.dc2.consul | A | A 10.9.0.1
          _web._tcp.service.dc1.consul | A | A 10.0.0.1; A 10.1.0.2
          _web._blue.service.consul | SRV | SRV 1 1 80 a.node.dc1.consul.
          _web._udp.service.consul | SRV | NXDOMAIN
          missing.service.consul | A | NXDOMAIN
          missing.service.consul | TXT | NXDOMAIN
          node.service.consul | SRV | SRV 1 1 3 a.node.dc1.consul.
          six.service.consul | AAAA | AAAA fd00:0:0:0:0:0:0:1
          six.service.consul | ANY | AAAA fd00:0:0:0:0:0:0:1
          six.service.consul | A | NODATA
          six.service.consul | SRV | SRV 1 1 80 fd000000000000000000000000000001.addr.dc1.consul.
          rds.service.consul | A | CNAME db.example.com.
          rds.service.consul | SRV | SRV 1 1 5432 db.example.com.
          alias.service.consul | A | A 10.0.0.2; CNAME b.node.consul.
          alias.service.consul | CNAME | CNAME b.node.consul.
          twin.service.consul | A | A 10.0.0.1
          twin.service.consul | SRV | SRV 1 1 1 a.node.dc1.consul.; SRV 1 1 2 a.node.dc1.consul.
          B.node.consul | A | A 10.0.0.2
          b.node.consul | TXT | TXT rack=r1
          b.node.consul | AAAA | NODATA
          a.node.consul | TXT | NODATA
          far.node.consul | A | NXDOMAIN
          far.node.dc2.consul | A | A 10.9.0.1
          c.example.com.node.consul | A | A 10.0.0.3
          example.com.node.consul | A | NODATA
          missing.node.consul | A | NXDOMAIN
          0A010002.addr.dc1.consul | A | A 10.1.0.2
          0a010002.addr.consul | AAAA | NODATA
          fd000000000000000000000000000001.addr.consul | AAAA | AAAA fd00:0:0:0:0:0:0:1
          0a01.addr.consul | A | NXDOMAIN
          0a01000g.addr.consul | A | NXDOMAIN
          consul | A | NODATA
          consul | NS | NS a.node.dc1.consul.
          ns.consul | A | A 10.0.0.1
          service.consul | A | NODATA
          node.dc1.consul | A | NODATA
          dc2.consul | A | NODATA
          dc.consul | A | NODATA
          _tcp.consul | A | NODATA
          _tcp.service.consul | A | NODATA
          web.consul | A | NXDOMAIN
          web.query.consul | A | NXDOMAIN
          2.0.0.10.in-addr.arpa | PTR | PTR b.node.dc1.consul.
          2.0.1.10.IN-ADDR.arpa | PTR | PTR web.service.dc1.consul.
          1.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.d.f.ip6.arpa | PTR | PTR six.service.dc1.consul.
          9.9.9.10.in-addr.arpa | PTR | REFUSED
          x.0.0.10.in-addr.arpa | PTR | REFUSED
          example.com | A | REFUSED
          consul | AXFR | REFUSED
          """)
  void answersEachNameForm(String name, String type, String expected) {
    assertThat(dns.lookup(name, type)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"missing.service.consul", "a.node.consul"})
  void negativeAnswerIsAuthoritativeAndHasTheSoaRecord(String name) {
    Message response = dns.send(name, "AAAA");

    assertThat(response.getHeader().getFlag(Flags.AA)).isTrue();
    assertThat(response.getHeader().getFlag(Flags.RA)).isFalse();
    assertThat(records(response, Section.AUTHORITY))
        .singleElement()
        .asString()
        .matches("SOA ns.consul. hostmaster.consul. \\d+ 3600 600 86400 0");
  }

  @ParameterizedTest
  @CsvSource({
    "vault.service.consul, true",
    "Vault.Service.Consul., true",
    "vault.service.dc1.consul, true",
    "vault.service.dc1.dc.consul, true",
    "active.vault.service.consul, true",
    "standby.vault.service.consul, false",
    "vault.service.dc2.consul, false",
    "other.service.consul, false",
    "service.consul, false",
    "vault.service.example, false"
  })
  void instanceWhoseAddressSelectsItselfResolvesToItsNode(String address, boolean isOwnName) {
    dns.register("b", Service.of("vault", "vault", address, 8200, "active"));

    assertThat(DnsFixture.records(dns.send("vault.service.consul", "A"), Section.ANSWER))
        .containsExactly(isOwnName ? "A 10.0.0.2" : "CNAME " + address + ".");
    assertThat(dns.lookup("vault.service.consul", "SRV"))
        .isEqualTo("SRV 1 1 8200 " + (isOwnName ? "b.node.dc1.consul" : address) + ".");
  }

  @Test
  void answerRepeatsTheSpellingOfTheQuestion() {
    Message response = dns.send("bLuE.wEb.service.CONSUL", "A");

    assertThat(response.getQuestion().getName()).hasToString("bLuE.wEb.service.CONSUL.");
    assertThat(response.getSection(Section.ANSWER).getFirst().getName())
        .hasToString("bLuE.wEb.service.CONSUL.");
  }

  @Test
  void srvAnswerHasTheAddressOfEachTargetOnce() {
    assertThat(dns.send("web.service.consul", "SRV").getSection(Section.ADDITIONAL))
        .map(record -> record.getName() + " " + record.rdataToString())
        .containsExactlyInAnyOrder(
            "a.node.dc1.consul. 10.0.0.1", "0a010002.addr.dc1.consul. 10.1.0.2");
    assertThat(dns.send("twin.service.consul", "SRV").getSection(Section.ADDITIONAL)).hasSize(1);
  }

  @Test
  void leavesOutCriticalInstancesAndThoseOfAFailedNode() {
    dns.setStatus("a", "web", Status.CRITICAL);
    assertThat(dns.lookup("web.service.consul", "A")).isEqualTo("A 10.1.0.2");

    dns.catalog.edit(edit -> edit.setOwnerStatus("b", OwnerStatus.FAILED));
    assertThat(dns.lookup("web.service.consul", "A")).isEqualTo("NXDOMAIN");
    assertThat(dns.lookup("b.node.consul", "A")).isEqualTo("A 10.0.0.2");
  }

  @Test
  void serviceThatFailsOpenIsAnsweredWhileAllInstancesAreCritical() {
    dns.register("a", Service.of("db", "db", "", 1).withMeta(Map.of("fail_open", "true")));
    dns.register("b", Service.of("db", "db", "", 1));
    dns.setStatus("a", "db", Status.CRITICAL);
    assertThat(dns.lookup("db.service.consul", "A")).isEqualTo("A 10.0.0.2");

    dns.setStatus("b", "db", Status.CRITICAL);
    assertThat(dns.lookup("db.service.consul", "A")).isEqualTo("A 10.0.0.1; A 10.0.0.2");
  }

  @Test
  void instanceWithAWarningHasItsWarningWeightUnlessOnlyPassingIsSet() {
    dns.register("a", Service.of("db", "db", "", 1).withWeights(new Service.Weights(10, 3)));
    dns.setStatus("a", "db", Status.WARNING);
    assertThat(dns.lookup("db.service.consul", "SRV")).isEqualTo("SRV 1 3 1 a.node.dc1.consul.");

    configure(new DnsConfig(List.of(), "consul", 0, true, true, 512, List.of(), List.of()));
    assertThat(dns.lookup("db.service.consul", "SRV")).isEqualTo("NXDOMAIN");
  }

  @Test
  void drainedInstanceHasWeightZeroAndNoAddressUnlessItIsTheLast() {
    dns.register("a", Service.of("db", "db", "", 1).withWeights(new Service.Weights(0, 0)));
    assertThat(dns.lookup("db.service.consul", "A")).isEqualTo("A 10.0.0.1");

    dns.register("b", Service.of("db", "db", "", 1));
    assertThat(dns.lookup("db.service.consul", "A")).isEqualTo("A 10.0.0.2");
    assertThat(dns.lookup("db.service.consul", "SRV"))
        .contains("SRV 1 0 1 a.node.dc1.consul.", "SRV 1 1 1 b.node.dc1.consul.");
  }

  @Test
  void usesTheConfiguredDomainAndTtl() {
    configure(new DnsConfig(List.of(), "sd.example", 30, false, true, 512, List.of(), List.of()));

    assertThat(dns.send("web.service.sd.example", "A").getSection(Section.ANSWER))
        .map(Record::getTTL)
        .containsExactly(30L, 30L);
    assertThat(dns.lookup("web.service.consul", "A")).isEqualTo("REFUSED");
  }

  @ParameterizedTest
  @CsvSource({
    "5000000, true, 10.0.0.1 10.1.0.2",
    "40000000, true, 10.0.0.1",
    "40000000, false, 10.0.0.1 10.1.0.2"
  })
  void putsANearerTierFirstAndShufflesWithinATier(
      long roundTripNanos, boolean nearestFirst, String expected) {
    configure(
        new DnsConfig(List.of(), "consul", 0, false, nearestFirst, 512, List.of(), List.of()));
    dns.catalog.setRoundTrips(Map.of("b", roundTripNanos));

    var firsts = new HashSet<String>();
    for (int i = 0; i < 100; i++) {
      List<Record> answers = dns.send("web.service.consul", "A").getSection(Section.ANSWER);
      assertThat(answers).hasSize(2);
      firsts.add(answers.getFirst().rdataToString());
    }
    assertThat(firsts).containsExactlyInAnyOrder(expected.split(" "));
  }

  @Test
  void cachedServiceFollowsChangesAndTags() {
    int count = ServiceAnswers.UNCACHED_INSTANCES_MAX + 2;
    dns.registerMany("big", count);
    assertThat(dns.send("big.service.consul", "A").getSection(Section.ANSWER)).hasSize(count);
    assertThat(dns.lookup("v1.2.big.service.consul", "A")).isEqualTo("NXDOMAIN");

    dns.register("a", Service.of("big0", "big", "10.2.0.0", 80, "V1.2"));
    dns.setStatus("a", "big1", Status.CRITICAL);

    assertThat(dns.lookup("big.service.consul", "A").split("; ", -1))
        .contains("A 10.2.0.0")
        .doesNotContain("A 10.1.0.0", "A 10.1.0.1");
    assertThat(dns.lookup("v1.2.big.service.consul", "A")).isEqualTo("A 10.2.0.0");
    assertThat(dns.lookup("2.big.service.consul", "A")).isEqualTo("NODATA");
  }

  @Test
  void queriesForALargeServiceShareOneRecordSet() {
    dns.registerMany("big", 1_000);
    var zone = new CatalogZone(dns.catalog, () -> QueryIndex.EMPTY, DnsFixture.CONFIG);
    Record question = DnsFixture.query("big.service.consul", "SRV").getQuestion();

    assertThat(zone.lookup(question.getName(), question.getType()))
        .isInstanceOf(Answer.Records.class)
        .isSameAs(zone.lookup(question.getName(), question.getType()));
  }

  private void configure(DnsConfig config) {
    dns.responder =
        new Responder(dns.catalog, () -> QueryIndex.EMPTY, List.of(), config, dns.stats);
  }

  @Test
  void omittedServiceFailsWhileOthersResolve() {
    LimitedCatalogs.overflow(dns.catalog, "web");

    assertThat(dns.lookup("web.service.consul", "A")).isEqualTo("SERVFAIL");
    assertThat(dns.lookup("twin.service.consul", "A")).isEqualTo("A 10.0.0.1");
  }
}

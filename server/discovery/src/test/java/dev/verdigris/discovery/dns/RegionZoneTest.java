package dev.verdigris.discovery.dns;

import static dev.verdigris.discovery.regions.TestRegions.region;
import static dev.verdigris.discovery.regions.TestRegions.withFailover;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.regions.TestCoverage;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegionZoneTest {
  private final DnsFixture dns = DnsFixture.ready();
  private final Catalog eu =
      region(
          "eu",
          "10.5.0.1",
          Service.of("web", "web", "", 80, "blue"),
          Service.of("six", "six", "fd00::1", 80),
          withFailover(Service.of("api", "api", "", 81)));
  private final Catalog asia =
      region("asia", "10.6.0.1", Service.of("web", "web", "", 80, "green"));

  @BeforeEach
  void addRegions() {
    Catalog hidden = region("dc2", "10.7.0.1", Service.of("six", "six", "", 80));
    dns.catalog.setRegions(List.of(eu, asia, hidden), Set.of());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          web.service.eu.consul | A | A 10.5.0.1
          web.service.ASIA.dc.consul | A | A 10.6.0.1
          web.service.eu.consul | SRV | SRV 1 1 80 host.node.eu.consul.
          host.node.eu.consul | A | A 10.5.0.1
          host.node.asia.consul | A | A 10.6.0.1
          host.node.consul | A | NXDOMAIN
          six.service.eu.consul | AAAA | AAAA fd00:0:0:0:0:0:0:1
          fd000000000000000000000000000001.addr.eu.consul | AAAA | AAAA fd00:0:0:0:0:0:0:1
          blue.web.service.eu.consul | A | A 10.5.0.1
          _web._green.asia.consul | A | A 10.6.0.1
          green.web.service.eu.consul | A | NXDOMAIN
          eu.consul | A | NODATA
          six.service.dc2.consul | A | NXDOMAIN
          web.service.consul | A | NXDOMAIN
          api.service.consul | SRV | SRV 1 1 81 host.node.eu.consul.
          api.service.dc1.consul | A | NXDOMAIN
          """)
  void answersForOtherRegions(String name, String type, String expected) {
    assertThat(dns.lookup(name, type)).isEqualTo(expected);
  }

  /// The records of the larger service are cached.
  @ParameterizedTest
  @ValueSource(ints = {0, 40})
  void failsOverToTheNearestRegionWhileNoLocalInstanceIsHealthy(int others) {
    dns.register("a", withFailover(Service.of("web", "web", "", 80)));
    dns.registerMany("web", others);
    for (int i = 0; i < others; i++) {
      dns.setStatus("a", "web" + i, Status.CRITICAL);
    }
    assertThat(dns.lookup("web.service.consul", "A")).isEqualTo("A 10.0.0.1");
    assertThat(dns.lookup("green.web.service.consul", "A")).isEqualTo("A 10.6.0.1");

    dns.setStatus("a", "web", Status.CRITICAL);
    assertThat(dns.lookup("web.service.consul", "A")).isEqualTo("A 10.5.0.1");
    assertThat(dns.lookup("web.service.dc1.consul", "A")).isEqualTo("NXDOMAIN");

    dns.catalog.setRegions(List.of(asia, eu), Set.of("web"));
    assertThat(dns.lookup("web.service.consul", "A")).isEqualTo("A 10.6.0.1");

    dns.setStatus("a", "web", Status.PASSING);
    assertThat(dns.lookup("web.service.consul", "A")).isEqualTo("A 10.0.0.1");
  }

  @Test
  void anotherRegionCannotOptALocalServiceIn() {
    dns.register("a", Service.of("api", "api", "", 81));
    dns.setStatus("a", "api", Status.CRITICAL);

    assertThat(dns.lookup("api.service.consul", "A")).isEqualTo("NXDOMAIN");
  }

  @Test
  void failsOpenOnlyIfNoRegionHasAHealthyInstance() {
    var both = Map.of(Service.FAILOVER_KEY, "true", Service.FAIL_OPEN_KEY, "true");
    dns.register("a", Service.of("web", "web", "", 80).withMeta(both));
    dns.setStatus("a", "web", Status.CRITICAL);
    assertThat(dns.lookup("web.service.consul", "A")).isEqualTo("A 10.5.0.1");

    dns.catalog.setRegions(List.of(), Set.of("web"));
    assertThat(dns.lookup("web.service.consul", "A")).isEqualTo("A 10.0.0.1");
  }

  @Test
  void queryWaitsForTheWholeServiceAndDeniesNothingWithoutIt() {
    var arrival = new CompletableFuture<Void>();
    var coverage = new TestCoverage(eu);
    coverage.missing = arrival;
    byte[] query = DnsFixture.query("red.web.service.eu.consul", "A").toWire();
    var response =
        Objects.requireNonNull(
            dns.responder.respond(
                query, Transport.UDP, InetAddress.getLoopbackAddress(), Runnable::run));
    assertThat(response).isNotDone();

    ((MemoryCatalog) eu)
        .edit(edit -> edit.putService("host", Service.of("2", "web", "", 80, "red")));
    arrival.complete(null);

    assertThat(DnsFixture.summary(DnsFixture.parse(response.join()))).isEqualTo("A 10.5.0.1");
    assertThat(dns.lookup("green.web.service.eu.consul", "A")).isEqualTo("SERVFAIL");
    assertThat(dns.lookup("other.node.eu.consul", "A")).isEqualTo("SERVFAIL");
    coverage.missing = null;
    assertThat(dns.lookup("green.web.service.eu.consul", "A")).isEqualTo("NXDOMAIN");
    coverage.ageMillis = 1;
    assertThat(dns.lookup("green.web.service.eu.consul", "A")).isEqualTo("SERVFAIL");
  }
}

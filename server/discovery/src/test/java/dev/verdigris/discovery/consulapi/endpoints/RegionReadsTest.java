package dev.verdigris.discovery.consulapi.endpoints;

import static dev.verdigris.discovery.regions.TestRegions.region;
import static dev.verdigris.discovery.regions.TestRegions.withFailover;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.access.Identities;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.consulapi.http.AccessPolicy;
import dev.verdigris.discovery.consulapi.http.AnonymousAccess;
import dev.verdigris.discovery.consulapi.http.Listener;
import dev.verdigris.discovery.consulapi.http.TestConnection;
import dev.verdigris.discovery.consulapi.http.TestListener;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.regions.TestCoverage;
import dev.verdigris.healthprotocol.OwnerStatus;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class RegionReadsTest {
  private final MemoryCatalog catalog =
      new MemoryCatalog(
          Node.of("a", "10.0.0.1"), System::currentTimeMillis, Throwable::printStackTrace);
  private final Catalog eu = region("eu", "10.5.0.1", Service.of("web-eu", "web", "", 80));
  private final Catalog asia = region("asia", "10.6.0.1", Service.of("web-asia", "web", "", 80));
  private TestListener listener;
  private TestConnection client;

  @BeforeEach
  void start() throws IOException {
    catalog.edit(edit ->
        edit.putNode(catalog.localNode())
            .putService("a", withFailover(Service.of("web-a", "web", "", 80))));
    catalog.setRegions(List.of(eu, asia), Set.of());
    listener =
        new TestListener(
            Endpoints.catalogReads(catalog, new SharedSync(() -> {})),
            new AccessPolicy(new Identities(List.of()), true, AnonymousAccess.AUTO),
            Listener.Limits.forWatchers(100));
    client = listener.connect();
  }

  @AfterEach
  void stop() throws IOException {
    listener.close();
  }

  @Test
  void regionIsADatacenterOnceTheNodeHasCaughtUp() throws IOException {
    assertThat(client.get("health/service/web?dc=eu").status()).isEqualTo(503);
    catalog.markReady();

    assertThat(client.get("catalog/datacenters?dc=eu").body())
        .isEqualTo("[\"dc1\",\"eu\",\"asia\"]");
    assertThat(client.get("catalog/services?dc=asia").body()).isEqualTo("{\"web\":[]}");
    assertThat(client.get("catalog/node/host?dc=asia").body()).contains("10.6.0.1");
    assertThat(client.get("health/service/web?dc=EU").body())
        .contains("web-eu", "\"Datacenter\":\"eu\"")
        .doesNotContain("web-a");
    assertThat(client.get("health/service/web?dc=mars").body()).contains("[dc1, eu, asia]");
  }

  @Test
  void datacenterOfThisClusterHidesARegionOnlyWhileItHasALiveNode() throws IOException {
    catalog.markReady();
    String path = "health/service/web?dc=eu";
    catalog.edit(edit ->
        edit.putNode(new Node("old", "old", "10.9.0.1", "eu", Map.of(), Map.of()))
            .putService("old", Service.of("web-old", "web", "", 80)));
    assertThat(client.get(path).body()).contains("web-old").doesNotContain("web-eu");

    catalog.edit(edit -> edit.setOwnerStatus("old", OwnerStatus.FAILED));
    assertThat(client.get(path).body()).contains("web-eu").doesNotContain("web-old");

    catalog.edit(edit -> edit.setOwnerStatus("old", OwnerStatus.UP));
    assertThat(client.get(path).body()).contains("web-old").doesNotContain("web-eu");
  }

  @Test
  void blockingQueryFollowsAnotherRegion() throws Exception {
    catalog.markReady();
    long index = client.get("health/service/web?dc=eu").index();
    client.send("GET", "health/service/web?dc=eu&index=" + index);
    listener.awaitWatchers(1);

    ((MemoryCatalog) eu).edit(edit -> edit.removeService("host", "web-eu"));

    assertThat(client.receive().body()).isEqualTo("[]");
  }

  @Test
  void blockingQueryFollowsFailoverUnlessItNamesTheDatacenter() throws Exception {
    catalog.markReady();
    assertThat(client.get("health/service/web?passing").body()).doesNotContain("web-eu");
    catalog.edit(edit -> edit.putCheck("a", Check.of("c", "web-a", Status.CRITICAL)));
    assertThat(client.get("health/service/web?passing&dc=dc1").body()).isEqualTo("[]");
    var failedOver = client.get("health/service/web?passing");
    assertThat(failedOver.body()).contains("web-eu").doesNotContain("web-asia");
    client.send("GET", "health/service/web?passing&index=" + failedOver.index());
    listener.awaitWatchers(1);

    catalog.setRegions(List.of(asia, eu), Set.of("web"));

    assertThat(client.receive().body()).contains("web-asia").doesNotContain("web-eu");
  }

  @Test
  void listWithFailingInstancesKeepsTheLocalOnesDuringFailover() throws IOException {
    catalog.markReady();
    catalog.edit(edit -> edit.putCheck("a", Check.of("c", "web-a", Status.CRITICAL)));

    for (String path : List.of("health/service/web", "catalog/service/web")) {
      assertThat(client.get(path).body())
          .containsSubsequence(
              "\"Datacenter\":\"dc1\"", "web-a", "\"Datacenter\":\"eu\"", "web-eu");
    }
  }

  @Test
  void listsAServiceThatOnlyFailoverResolves() throws IOException {
    catalog.markReady();
    assertThat(client.get("catalog/services").body()).isEqualTo("{\"web\":[]}");

    Catalog other =
        region(
            "eu",
            "10.5.0.1",
            withFailover(Service.of("1", "api", "", 80, "t")),
            Service.of("2", "db", "", 80));
    catalog.setRegions(List.of(other), Set.of("api"));

    assertThat(client.get("catalog/services").body()).isEqualTo("{\"api\":[\"t\"],\"web\":[]}");
    assertThat(client.get("catalog/services?dc=dc1").body()).isEqualTo("{\"web\":[]}");
  }

  @Test
  void partialResponseWaitsOnceAndIsMarkedAndNotCached() throws Exception {
    catalog.markReady();
    var arrival = new CompletableFuture<Void>();
    var coverage = new TestCoverage(eu);
    coverage.missing = arrival;
    client.send("GET", "health/service/web?dc=eu");
    coverage.asked.get();
    ((MemoryCatalog) eu).edit(edit -> edit.putService("host", Service.of("late", "web", "", 80)));
    arrival.complete(null);

    assertThat(client.receive().headers()).containsEntry("X-Verdigris-Partial", "true");
    assertThat(client.get("health/service/web?dc=eu&consistent").status()).isEqualTo(503);
    coverage.missing = null;
    assertThat(client.get("health/service/web?dc=eu").headers())
        .doesNotContainKey("X-Verdigris-Partial");
  }

  @Test
  void responseFromASilentRegionHasItsAge() throws IOException {
    catalog.markReady();
    var coverage = new TestCoverage(eu);
    String path = "health/service/web?dc=eu";
    for (long age : List.of(20_000L, 30_000L)) {
      coverage.ageMillis = age;
      assertThat(client.get(path).headers())
          .containsEntry("X-Consul-LastContact", Long.toString(age))
          .containsEntry("X-Consul-KnownLeader", "false");
    }

    assertThat(client.get(path + "&max_stale=1m").status()).isEqualTo(200);
    assertThat(client.get(path + "&max_stale=10s").status()).isEqualTo(500);
    assertThat(client.get(path + "&consistent").status()).isEqualTo(500);
  }
}

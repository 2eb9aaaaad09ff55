package dev.verdigris.discovery.consulapi.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.access.Identities;
import dev.verdigris.discovery.catalog.LimitedCatalogs;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.consulapi.http.AccessPolicy;
import dev.verdigris.discovery.consulapi.http.AnonymousAccess;
import dev.verdigris.discovery.consulapi.http.Listener;
import dev.verdigris.discovery.consulapi.http.Route;
import dev.verdigris.discovery.consulapi.http.TestConnection;
import dev.verdigris.discovery.consulapi.http.TestConnection.Received;
import dev.verdigris.discovery.consulapi.http.TestListener;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.OwnerStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The behavior that `testing/discovery` cannot compare with Consul, or cannot set up.
@Timeout(120)
class CatalogReadsTest {
  private final MemoryCatalog catalog = LimitedCatalogs.create(Node.of("b", "10.0.0.2"));
  private volatile Runnable sync = () -> {};
  private TestListener listener;
  private TestConnection client;

  private record Agent(String version, int gossipPort, List<InetSocketAddress> dnsAddresses)
      implements Endpoints.Agent {
    @Override
    public String latestOutput(String checkId) {
      return "";
    }

    @Override
    public boolean isRegistered(String instanceId) {
      return !instanceId.equals("mirrored");
    }

    @Override
    public Set<String> leftNodes() {
      return Set.of();
    }

    @Override
    public void sync() {}

    @Override
    public List<String> reload() {
      return List.of();
    }

    @Override
    public void removeMember(String node) {}
  }

  @BeforeEach
  void start() throws IOException {
    catalog.edit(edit ->
        edit.putNode(
                new Node("a", "1", "10.0.0.1", "dc1", Map.of("wan", "w"), Map.of("rack-id", "r:1")))
            .putNode(catalog.localNode())
            .putNode(Node.of("c", "10.0.0.3"))
            .putNode(new Node("far", "2", "10.1.0.1", "dc2", Map.of(), Map.of()))
            .putService("a", Service.of("web-a", "web", "fd00::1", 80, "x", "y"))
            .putService("b", Service.of("web-b", "web", "", 80))
            .putService("c", Service.of("web-c", "web", "", 80))
            .putService("far", Service.of("web-far", "web", "", 80))
            .putService("a", Service.of("db-a", "db", "", 5432)));
    var reader = new CatalogReader(catalog, new SharedSync(() -> sync.run()));
    var routes = new ArrayList<Route>(new HealthEndpoints(catalog, reader).routes());
    routes.addAll(new CatalogEndpoints(catalog, reader).routes());
    routes.addAll(new AgentEndpoints(catalog, reader, new Agent("1.0", 8787, List.of())).routes());
    routes.addAll(new PrometheusEndpoint(catalog, reader).routes());
    var access = new AccessPolicy(new Identities(List.of()), true, AnonymousAccess.AUTO);
    listener = new TestListener(routes, access, Listener.Limits.forWatchers(100));
    client = listener.connect();
  }

  @AfterEach
  void stop() throws IOException {
    listener.close();
  }

  private static List<String> ids(Received response) {
    assertThat(response.status()).as(response.body()).isEqualTo(200);
    return Pattern.compile("\"web-(\\w+)\"")
        .matcher(response.body())
        .results()
        .map(each -> each.group(1))
        .distinct()
        .toList();
  }

  @Test
  void returnsErrorsUntilTheNodeHasCaughtUp() throws IOException {
    List<String> paths =
        List.of(
            "health/service/web",
            "health/state/any?index=1",
            "catalog/services",
            "catalog/datacenters",
            "catalog/node/a",
            "agent/services",
            "agent/members",
            "agent/health/service/id/web-b",
            "prometheus/targets");
    for (String path : paths) {
      assertThat(client.get(path).body()).as(path).contains("has not caught up");
    }
    assertThat(client.get("status/leader").body()).isEqualTo("\"\"");
    catalog.markReady();
    for (String path : paths) {
      assertThat(client.get(path).status()).as(path).isEqualTo(200);
    }
    assertThat(client.get("status/leader").body()).isEqualTo("\"10.0.0.2:8787\"");
  }

  @Test
  void agentEndpointsOmitMirroredInstancesAndChecks() throws IOException {
    var check = new Check("theirs", "theirs", "", Check.MIRRORED_TYPE, Status.PASSING, "", "", 0);
    catalog.edit(
        edit -> edit.putService("b", Service.of("mirrored", "api", "", 80)).putCheck("b", check));
    catalog.markReady();

    assertThat(client.get("catalog/node/b").body()).contains("mirrored");
    assertThat(client.get("agent/services").body()).contains("web-b").doesNotContain("mirrored");
    assertThat(client.get("agent/checks").body()).doesNotContain("theirs");
    assertThat(client.get("agent/service/mirrored").status()).isEqualTo(404);
    assertThat(client.get("agent/health/service/name/api").status()).isEqualTo(404);
  }

  @Test
  void onlyAConsistentReadSyncsFirst() throws IOException {
    catalog.markReady();
    sync = () -> catalog.edit(edit -> edit.putService("c", Service.of("web-new", "web", "", 80)));

    assertThat(ids(client.get("health/service/web?stale"))).doesNotContain("new");
    assertThat(ids(client.get("health/service/web?consistent"))).contains("new");
  }

  @Test
  void onlyACachedReadReportsACacheHit() throws IOException {
    catalog.markReady();

    assertThat(client.get("health/service/web").headers()).doesNotContainKey("X-Cache");
    assertThat(client.get("health/service/web?cached").headers()).containsEntry("X-Cache", "HIT");
    assertThat(client.get("catalog/service/web?cached").headers()).containsEntry("Age", "0");
  }

  @Test
  void selectsByDatacenterAndNodeMetadata() throws IOException {
    catalog.markReady();
    assertThat(ids(client.get("health/service/web"))).containsExactly("a", "b", "c");
    assertThat(ids(client.get("catalog/service/web?dc=dc2"))).containsExactly("far");
    assertThat(ids(client.get("health/service/web?node-meta=rack-id:r:1"))).containsExactly("a");
    assertThat(client.get("catalog/services?dc=dc2").body()).isEqualTo("{\"web\":[]}");
    assertThat(client.get("catalog/services?filter=x+in+ServiceTags").body())
        .isEqualTo("{\"web\":[\"x\",\"y\"]}");
    assertThat(client.get("catalog/node/far").body()).isEqualTo("null");
    assertThat(client.get("agent/services?dc=dc2").body()).contains("web-b");
    assertThat(client.get("catalog/services?dc=dc2&pretty").body()).contains("{\n  \"web\"");
  }

  @Test
  void nearFollowsRoundTripTimesWithoutAChangeOfIndex() throws IOException {
    catalog.markReady();
    catalog.setRoundTrips(Map.of("c", 5L));
    assertThat(ids(client.get("health/service/web?near=_agent"))).containsExactly("b", "c", "a");
    catalog.setRoundTrips(Map.of("a", 1L, "c", 5L));
    assertThat(ids(client.get("health/service/web?near=_agent"))).containsExactly("b", "a", "c");
    assertThat(ids(client.get("health/service/web?near=c"))).containsExactly("a", "b", "c");
  }

  @Test
  void blockingQueryIsWokenOnlyByItsOwnService() throws Exception {
    catalog.markReady();
    long index = client.get("health/service/web?passing").index();
    client.send("GET", "health/service/web?passing&index=" + index);
    listener.awaitWatchers(1);
    catalog.edit(edit -> edit.putCheck("a", Check.of("c", "db-a", Status.CRITICAL)));
    catalog.edit(edit -> edit.putService("c", Service.of("new", "new", "", 1)));
    assertThat(listener.wakeUps()).isZero();

    catalog.edit(edit -> edit.setOwnerStatus("c", OwnerStatus.FAILED));
    Received response = client.receive();
    assertThat(ids(response)).containsExactly("a", "b");
    assertThat(response.index()).isGreaterThan(index);
  }

  @Test
  void indexThatThisNodeHasNotIssuedReturnsAtOnce() throws IOException {
    catalog.markReady();
    long index = client.get("catalog/nodes").index();
    for (String foreign :
        List.of("7", Long.toString(catalog.lastIndex() + 1), "18446744073709551615")) {
      assertThat(client.get("catalog/nodes?index=" + foreign).index()).isEqualTo(index);
    }
  }

  @Test
  void agentServiceBlocksUntilItsDefinitionChanges() throws Exception {
    catalog.markReady();
    String hash = client.get("agent/service/web-b").headers().get("X-Consul-ContentHash");
    client.send("GET", "agent/service/web-b?hash=" + hash);
    listener.awaitWatchers(1);
    catalog.edit(edit -> edit.putCheck("b", Check.of("c", "web-b", Status.CRITICAL)));
    listener.awaitWatchers(1);
    catalog.edit(edit -> edit.putService("b", Service.of("web-b", "web", "", 81)));
    assertThat(client.receive().body()).contains("\"Port\":81").doesNotContain(hash);
  }

  @Test
  void prometheusTargetHasSanitizedLabels() throws IOException {
    catalog.markReady();
    assertThat(client.get("prometheus/targets?service=none").body()).isEqualTo("[]");
    assertThat(client.get("prometheus/targets?service=WEB&tag=x").body())
        .isEqualToIgnoringWhitespace(
            """
            [{"targets": ["[fd00::1]:80"], "labels": {
              "__meta_consul_address": "10.0.0.1", "__meta_consul_dc": "dc1",
              "__meta_consul_health": "passing", "__meta_consul_metadata_rack_id": "r:1",
              "__meta_consul_node": "a", "__meta_consul_service": "web",
              "__meta_consul_service_address": "fd00::1", "__meta_consul_service_id": "web-a",
              "__meta_consul_service_port": "80", "__meta_consul_tagged_address_wan": "w",
              "__meta_consul_tags": ",x,y,"}}]
            """);
  }

  @Test
  void returnsErrorsInsteadOfResultsThatLackAnOmittedService() throws IOException {
    catalog.markReady();
    assertThat(client.get("health/service/new").status()).isEqualTo(200);

    LimitedCatalogs.overflow(catalog, "web");
    LimitedCatalogs.overflow(catalog, "new");

    for (String path :
        List.of(
            "health/service/web",
            "health/service/new",
            "health/service/new?index=" + catalog.lastIndex(),
            "catalog/services",
            "catalog/node/a",
            "prometheus/targets")) {
      Received response = client.get(path);
      assertThat(response.status()).as(path).isEqualTo(503);
      assertThat(response.body()).contains("VERDIGRIS_MEMORY_LIMIT_MIB");
    }
    assertThat(client.get("health/service/db").body()).contains("db-a");
    assertThat(ids(client.get("agent/services"))).containsExactly("b");
  }
}

package dev.verdigris.discovery.regions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.verdigris.component.RegionTables;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.LimitedCatalogs;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.NodeSupervisor;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.status.ProblemCode;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReaperConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One real node, whose rows the tests write in place of the bridge.
class RegionsComponentTest {
  private final MemoryCatalog catalog = LimitedCatalogs.create(Node.of("a", "10.0.0.1"));
  private NodeSupervisor supervisor;
  private NodeContext node;
  private RegionsComponent component;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    supervisor =
        NodeSupervisor.start(
            new NodeSettings(
                StorageSettings.of(directory.resolve("state.db")),
                SchemaSettings.of(List.of()).withBuiltIn(List.of(RegionTables.SCHEMA)),
                GossipSettings.of(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), List.of(), null),
                ReaperConfig.OFF),
            (_, _) -> {});
    node = supervisor.current();
    execute("INSERT INTO bridge_regions VALUES ('eu', 'current', 0, 80), ('dc1', 'current', 0, 0)");
    put("eu", "web", "10.5.0.1");
    component = new RegionsComponent(node, catalog, new RegionsConfig(List.of("*"), 5), 7_500);
    component.start();
  }

  @AfterEach
  void stop() {
    component.stop();
    supervisor.close();
  }

  private void execute(String sql, Object... parameters) {
    node.store()
        .transact(
            Deadline.NONE,
            session -> {
              new CatalogRows(session::prepare).execute(sql, parameters);
              return true;
            });
  }

  /// Stores a service with one instance for each address, on a node of that name.
  private void put(String region, String service, String... addresses) {
    String object = "{\"node\":\"%2$s\",\"node_address\":\"%2$s\",\"id\":\"%1$s\"}";
    execute(
        "INSERT OR REPLACE INTO discovery_remote_services VALUES (?, ?, ?, '{}')",
        region,
        service,
        Stream.of(addresses).map(each -> object.formatted(service, each)).toList());
  }

  private List<String> regions() {
    return catalog.regions().stream().map(each -> each.localNode().datacenter()).toList();
  }

  private Catalog eu() {
    return requireNonNull(catalog.region("eu"));
  }

  private List<String> addresses(String service) {
    return eu().service(service).instances().stream().map(Instance::address).toList();
  }

  private List<String> exports() {
    String sql = "SELECT service || ':' || json_array_length(instances) FROM discovery_exports";
    return node.store()
        .query(Deadline.NONE, session -> new CatalogRows(session::prepare).names(sql));
  }

  private boolean isIncomplete() {
    return node.problems().has(ProblemCode.REGIONS_INCOMPLETE);
  }

  private static void expect(Callable<Object> actual, Object expected) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(5))
        .untilAsserted(() -> assertThat(actual.call()).isEqualTo(expected));
  }

  @Test
  void followsImportedRowsFromTheStart() {
    assertThat(addresses("web")).containsExactly("10.5.0.1");

    put("eu", "web", "10.5.0.2", "10.5.0.3");
    expect(() -> addresses("web"), List.of("10.5.0.2", "10.5.0.3"));
    assertThat(eu().nodes()).map(NodeView::name).containsExactly("10.5.0.2", "10.5.0.3");

    Catalog removed = eu();
    execute("DELETE FROM bridge_regions");
    expect(this::regions, List.of());
    assertThat(removed.services()).isEmpty();
  }

  @Test
  void ranksRegionsByDistanceAndThoseWithoutCurrentDataLast() {
    execute(
        """
        INSERT INTO bridge_regions VALUES ('near', 'held', 0, 10), ('new', 'unknown', 0, NULL),
          ('cut', 'unreachable', 0, 1), ('old', 'stale', 0, 2), ('a.b', 'current', 0, 1)
        """);

    expect(this::regions, List.of("near", "eu", "cut", "old", "new"));
  }

  @Test
  void remoteChangeReachesTheWatchersOfALocalServiceOnlyIfItFailsOver() {
    catalog.edit(edit ->
        edit.putNode(catalog.localNode())
            .putService("a", Service.of("db", "db", "", 80))
            .putService("a", TestRegions.withFailover(Service.of("web", "web", "", 80))));
    long index = catalog.lastIndex();

    put("eu", "db", "10.5.0.1");
    put("eu", "web", "10.5.0.2");
    expect(() -> catalog.index(new Topic.OfService("web")) > index, true);
    assertThat(catalog.index(new Topic.OfService("db"))).isEqualTo(index);

    long beforeRanking = catalog.lastIndex();
    execute("INSERT INTO bridge_regions VALUES ('near', 'current', 0, 10)");
    expect(() -> catalog.index(new Topic.OfService("web")) > beforeRanking, true);
  }

  @Test
  void skipsAnInvalidRowAndReportsItUntilItIsCorrected() {
    put("eu", "db", "not an address");
    expect(this::isIncomplete, true);
    assertThat(addresses("web")).hasSize(1);

    put("eu", "db", "10.5.0.2");
    expect(this::isIncomplete, false);
    assertThat(addresses("db")).hasSize(1);
  }

  @Test
  void skipsTheLastServicesBeyondTheLimitWhateverTheOrderOfArrival() {
    put("eu", "db", "10.5.0.1", "10.5.0.2", "10.5.0.3", "10.5.0.4");
    expect(this::isIncomplete, true);
    assertThat(addresses("db")).hasSize(4);
    assertThat(addresses("web")).isEmpty();

    put("eu", "db", "10.5.0.1", "10.5.0.2");
    expect(this::isIncomplete, false);
    assertThat(addresses("web")).hasSize(1);

    execute("INSERT INTO bridge_regions (region) VALUES ('us')"); // It gets half of the memory.
    expect(this::isIncomplete, true);
    assertThat(addresses("web")).isEmpty();
  }

  @Test
  void gatewayKeepsItsRowsEqualToItsCatalog() {
    catalog.edit(
        edit -> edit.putNode(catalog.localNode()).putService("a", Service.of("w", "web", "", 80)));
    String actor = node.actor().toString();
    execute("INSERT INTO discovery_exports (node, service) VALUES ('old', 'x'), (?, 'y')", actor);
    execute("INSERT INTO bridge_gateways (id, node) VALUES ('g', ?)", actor);
    catalog.markReady();
    expect(this::exports, List.of(":0", "web:1"));

    execute("DELETE FROM discovery_exports");
    expect(this::exports, List.of(":0", "web:1"));

    component.reload(new RegionsConfig(List.of("db"), 5));
    assertThat(exports()).containsExactly(":0");
    component.reload(new RegionsConfig(List.of("web"), 5));

    catalog.edit(edit -> edit.putCheck("a", Check.of("c", "w", Status.CRITICAL)));
    expect(this::exports, List.of(":0", "web:0"));

    catalog.edit(edit -> edit.removeService("a", "w"));
    expect(this::exports, List.of(":0"));
  }

  @Test
  void gatewayKeepsTheExportOfAServiceThatItsCatalogOmits() {
    Service web = Service.of("w", "web", "", 80);
    catalog.edit(edit -> edit.putNode(Node.of("b", "10.0.0.2")).putService("b", web));
    execute("INSERT INTO bridge_gateways (id, node) VALUES ('g', ?)", node.actor().toString());
    catalog.markReady();
    expect(this::exports, List.of(":0", "web:1"));

    LimitedCatalogs.overflow(catalog, "web");
    component.reload(new RegionsConfig(List.of("*"), 5));
    assertThat(exports()).containsExactly(":0", "web:1");
  }

  @Test
  void gatewayReportsThatItsExportIsOutdatedUnlessItsCatalogIsReadyAndComplete() {
    execute("INSERT INTO bridge_gateways (id, node) VALUES ('g', ?)", node.actor().toString());
    expect(this::isExportOutdated, true);
    catalog.markReady();
    expect(this::isExportOutdated, false);

    LimitedCatalogs.overflow(catalog, "web");
    expect(this::isExportOutdated, true);

    execute("DELETE FROM bridge_gateways");
    expect(this::isExportOutdated, false);
  }

  @Test
  @Tag("long")
  void gatewayReportsThatItsExportIsOutdatedWhileItCannotStoreIt() {
    execute("INSERT INTO bridge_gateways (id, node) VALUES ('g', ?)", node.actor().toString());
    catalog.markReady();
    expect(this::exports, List.of(":0"));

    node.store()
        .transact(
            Deadline.NONE,
            _ -> { // stalls the writer
              Service web = Service.of("w", "web", "", 80);
              catalog.edit(edit -> edit.putNode(catalog.localNode()).putService("a", web));
              expect(this::isExportOutdated, true);
              return true;
            });

    expect(this::isExportOutdated, false);
    assertThat(exports()).containsExactly(":0", "web:1");
  }

  private boolean isExportOutdated() {
    return node.problems().has(ProblemCode.BRIDGE_FAILING);
  }
}

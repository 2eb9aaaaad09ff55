package dev.verdigris.discovery.federation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Coverage;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.OwnerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The region `eu` exports eight shards of `db`, and a host in `us` looks them up.
class ImporterTest implements Importer.Host {
  private static final Duration LAST_KNOWN_MAX = Duration.ofMinutes(10);

  private long millis = 1_000_000;
  private final MemoryStore store = new MemoryStore();
  private final MemoryCatalog eu = catalog("eu");
  private final MemoryCatalog us = catalog("us");
  private final Exporter exporter = new Exporter(eu, new ExportSelection(List.of("*"), 5));
  private final Importer importer =
      new Importer(us, settings(1 << 20, false), this, millis * 1_000_000);

  private static Importer.Settings settings(long bytesMax, boolean isWan) {
    return new Importer.Settings(bytesMax, LAST_KNOWN_MAX, isWan);
  }

  private MemoryCatalog catalog(String name) {
    var node =
        new Node(name, name, "10.0.0.1", name, Map.of("wan", "192.0.2.1"), Map.of("rack", "r1"));
    var catalog = new MemoryCatalog(node, this::unixMillis, this::onBug);
    catalog.edit(edit -> edit.putNode(node));
    return catalog;
  }

  @Override
  public long unixMillis() {
    return millis;
  }

  @Override
  public CompletableFuture<Void> onNewDemand() {
    return new CompletableFuture<>();
  }

  @Override
  public void onBug(Throwable bug) {
    throw new AssertionError(bug);
  }

  @BeforeEach
  void register() {
    for (int i = 0; i < 8; i++) {
      put(eu, Service.of("db" + i, "db", "", 80, "shard" + i), Status.PASSING);
    }
    exchange();
  }

  private static void put(MemoryCatalog catalog, Service service, Status status) {
    String node = catalog.localNode().name();
    catalog.edit(edit ->
        edit.putService(node, service)
            .putCheck(node, Check.of(service.id(), service.id(), status)));
  }

  private static Service web(String id, String... meta) {
    var pairs = new TreeMap<String, String>();
    for (int i = 0; i < meta.length; i += 2) {
      pairs.put(meta[i], meta[i + 1]);
    }
    return Service.of(id, "web", "", 80).withMeta(pairs);
  }

  private void exchange() {
    importer.renewInterests(millis * 1_000_000, (_, services) -> store.interests.addAll(services));
    Set<String> changed = store.apply(exporter.update(store, Set.of(), true));
    importer.loadRegions(store, false);
    importer.loadServices(store, Map.of("eu", changed));
  }

  private Catalog imported() {
    return us.regions().getFirst();
  }

  private Lookup lookUp(String service) {
    var lookup = new Lookup(us, true);
    lookup.read(imported(), service, () -> true);
    return lookup;
  }

  private String failOver() {
    Ranking best = new Lookup(us, true).rank(us.service("web"), false, null);
    return best.rank() + " " + best.instances().stream().map(each -> each.service().id()).toList();
  }

  @Test
  void lookupMakesTheRegionExportTheWholeService() {
    assertThat(store.details).isEmpty();
    Lookup first = lookUp("db");
    assertThat(first.isPartial()).isTrue();
    assertThat(first.arrival()).isNotDone();

    put(eu, Service.of("db7", "db", "/run/db", 0, "shard7"), Status.CRITICAL);
    exchange();

    assertThat(first.arrival()).isDone();
    assertThat(lookUp("DB").isCertain()).isTrue();
    Function<Instance, Object> fields = each -> List.of(each.node(), each.service(), each.status());
    assertThat(imported().service("db").instances().stream().map(fields))
        .isEqualTo(eu.service("db").instances().stream().map(fields).toList());
  }

  @Test
  void smallOrUnknownServiceCausesNoInterest() {
    put(eu, web("w"), Status.PASSING);
    exchange();

    assertThat(lookUp("web").isCertain()).isTrue();
    assertThat(lookUp("typo").isCertain()).isTrue();
    exchange();
    assertThat(store.interests).isEmpty();
  }

  @Test
  void interestIsRenewedOnlyWhileLookupsRecur() {
    Catalog.Watch watch = imported().watch(new Topic.OfService("db"), () -> lookUp("db"));
    lookUp("db");
    for (int period = 0; period < 6; period++) {
      if (period == 3) {
        watch.close();
      }
      store.interests.clear();
      millis += Importer.RENEWAL_PERIOD.toMillis();
      exchange();
      assertThat(store.interests).hasSize(period <= 3 ? 1 : 0);
    }

    assertThat(store.exportedDetails("db")).isEmpty();
    assertThat(imported().service("db").instances()).hasSize(5);
  }

  @Test
  void serviceStaysPartialWhileARowIsMissingOrTooLarge() {
    put(eu, Service.of("huge", "db", "", 80, "x".repeat(20_000)), Status.PASSING);
    lookUp("db");
    exchange();

    assertThat(imported().service("db").instances()).hasSizeGreaterThanOrEqualTo(8);
    assertThat(lookUp("db").isPartial()).isTrue();
  }

  @Test
  void summaryWithoutOptionsStaysPartial() {
    lookUp("db");
    exchange();
    store.summaries.put("db", new Summary(store.exportedSummary("db").instances(), "{}"));
    importer.loadRegions(store, true);
    assertThat(lookUp("db").isPartial()).isTrue();
    assertThat(lookUp("db").arrival()).isNull();
  }

  @Test
  void detailsThatDoNotFitLeaveTheSummary() {
    importer.reconfigure(settings(12_000, false));
    lookUp("db");
    exchange();

    assertThat(lookUp("db").isPartial()).isTrue();
    assertThat(imported().service("db").instances()).hasSize(5);
  }

  @Test
  void listingIncludesNodesWithoutInstances() {
    eu.edit(edit -> edit.putNode(new Node("bare", "bare", "10.0.0.9", "eu", Map.of(), Map.of())));
    assertThat(lookUp(Coverage.EVERYTHING).isPartial()).isTrue();

    exchange();

    assertThat(lookUp(Coverage.EVERYTHING).isCertain()).isTrue();
    assertThat(imported().nodes()).map(NodeView::name).containsExactly("bare", "eu");
    assertThat(imported().service("db").tags()).hasSize(8);
  }

  @Test
  void silentRegionRanksAfterFailingOpenAndThenExpires() {
    put(eu, web("there"), Status.PASSING);
    put(us, web("here", "failover", "true", "fail_open", "true"), Status.CRITICAL);
    exchange();
    assertThat(failOver()).isEqualTo("OTHER_REGION [there]");

    store.region = new RegionStore.Region("eu", "unreachable", millis);
    millis += 60_000;
    exchange();
    assertThat(failOver()).isEqualTo("FAIL_OPEN [here]");
    assertThat(lookUp("web").ageMillis()).isGreaterThanOrEqualTo(60_000);
    put(us, web("here", "failover", "true"), Status.CRITICAL);
    assertThat(failOver()).isEqualTo("LAST_KNOWN [there]");

    millis += LAST_KNOWN_MAX.toMillis();
    exchange();
    assertThat(failOver()).isEqualTo("LAST_KNOWN []");
    assertThat(imported().service("web").instances())
        .map(Instance::status)
        .containsExactly(Status.CRITICAL);

    store.region = new RegionStore.Region("eu", "current", millis);
    exchange();
    assertThat(failOver()).isEqualTo("OTHER_REGION [there]");
  }

  @Test
  void silenceDoesNotReviveTheInstancesOfAFailedNode() {
    lookUp("db");
    eu.edit(edit -> edit.setOwnerStatus("eu", OwnerStatus.FAILED));
    exchange();

    store.region = new RegionStore.Region("eu", "unreachable", millis);
    exchange();

    assertThat(imported().service("db").instances())
        .hasSize(8)
        .allMatch(each -> each.status() == Status.CRITICAL);
  }

  @ParameterizedTest
  @CsvSource({
    "'asia,EU', true, there",
    "asia, true, ''",
    "'eu;asia', true, ''",
    "'true;eu', false, there",
    ", true, there",
    ", 'asia, us', there",
    ", asia, ''"
  })
  void failsOverOnlyToTheListedRegions(@Nullable String local, String remote, String expected) {
    put(eu, web("there", "failover", remote), Status.PASSING);
    if (local != null) {
      Stream.of(local.split(";"))
          .forEach(each -> put(us, web(each, "failover", each), Status.CRITICAL));
    }
    exchange();

    assertThat(failOver()).endsWith("[" + expected + "]");
  }

  @Test
  void translatesWanAddressesInSummariesAndDetails() {
    var wan = Map.of("wan", new Service.TaggedAddress("192.0.2.7", 443));
    var extras = new Service.Extras(wan, List.of(), "", "", "", false);
    put(
        eu,
        new Service(
            "a", "web", List.of(), "10.1.1.1", 80, Map.of(), Service.Weights.DEFAULT, extras),
        Status.PASSING);
    put(eu, web("b"), Status.PASSING);
    exchange();
    Supplier<Stream<String>> addresses =
        () ->
            imported().service("web").instances().stream()
                .map(each -> each.address() + ":" + each.service().port());
    assertThat(addresses.get()).containsExactly("10.1.1.1:80", "10.0.0.1:80");

    importer.reconfigure(settings(1 << 20, true));
    importer.loadRegions(store, true);
    assertThat(addresses.get()).containsExactly("192.0.2.7:443", "192.0.2.1:80");

    store.interests.add("web");
    exchange();
    assertThat(addresses.get()).containsExactly("192.0.2.7:443", "192.0.2.1:80");
  }
}

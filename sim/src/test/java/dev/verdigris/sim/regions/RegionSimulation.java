package dev.verdigris.sim.regions;

import dev.verdigris.discovery.bridge.Freshness;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.federation.Importer;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.sim.regions.TableNode.Table;
import dev.verdigris.sim.regions.TableNode.Write;
import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Three regions with two gateways and one host each. Gateways lag and die, regions are cut off,
/// and instances change. The faults then stay as they are, and every lookup must become right.
final class RegionSimulation {
  /// The time after the last change or fault from which a lookup is right: equal to the catalog of a
  /// connected region, and marked as old otherwise.
  static final Duration BOUND = Duration.ofSeconds(20);

  private static final List<String> REGIONS = List.of("eu", "us", "asia");
  private static final List<String> SERVICES = List.of("web", "db");
  private static final Duration CHECK_PERIOD = Duration.ofMillis(500);

  /// How long the hosts of a region take to notice that it has no gateway.
  private static final Duration NO_GATEWAY_DETECTION = Duration.ofSeconds(15);

  final List<SimGateway> gateways = new ArrayList<>();
  private final long seed;
  private final Schedule schedule = new Schedule();
  private final RandomGenerator random;
  private final List<Host> hosts = new ArrayList<>();
  private final Set<String> cutOff = new HashSet<>();

  private RegionSimulation(long seed) {
    this.seed = seed;
    this.random = new SeededRandom(seed).stream("regions");
    var global = new ArrayList<TableNode>();
    for (String region : REGIONS) {
      var cluster = new ArrayList<TableNode>();
      var host = new Host(new TableNode(this, region, region, cluster));
      hosts.add(host);
      for (String name : List.of(region + "-1", region + "-2")) {
        gateways.add(
            new SimGateway(
                this,
                host.catalog,
                new TableNode(this, name, region, cluster),
                new TableNode(this, name + "-gateway", region, global)));
      }
    }
  }

  /// Returns the longest time that lookups took to become right.
  ///
  /// @throws IllegalStateException if they exceed [#BOUND], or the bridges do not converge
  static Duration run(long seed) {
    return new RegionSimulation(seed).run();
  }

  private Duration run() {
    hosts.forEach(host -> IntStream.range(0, 10).forEach(_ -> host.changeInstance()));
    advance(Duration.ofSeconds(5));
    for (int i = 0; i < 60; i++) {
      advance(upTo(Duration.ofMillis(500)));
      Host host = hosts.get(random.nextInt(hosts.size()));
      switch (random.nextInt(10)) {
        case 0, 1 -> injectFault();
        case 2 -> host.isRightAbout(hosts.get(random.nextInt(hosts.size())));
        default -> host.changeInstance();
      }
    }
    Duration underFaults = settle("with the faults in place");
    cutOff.clear();
    gateways.forEach(each -> each.setUp(true));
    hosts.forEach(Host::changeInstance);
    Duration healed = settle("after all faults ended");
    if (!gateways.stream().allMatch(SimGateway::hasConverged)) {
      throw new IllegalStateException("the bridges did not converge, seed " + seed);
    }
    return Collections.max(List.of(underFaults, healed));
  }

  private void injectFault() {
    SimGateway gateway = gateways.get(random.nextInt(gateways.size()));
    switch (random.nextInt(4)) {
      case 0 -> gateway.setUp(!gateway.global.isUp);
      case 1 -> gateway.global.lag = upTo(Duration.ofSeconds(2));
      case 2 -> gateway.regional.lag = upTo(Duration.ofSeconds(2));
      default -> {
        if (!cutOff.remove(gateway.global.region)) {
          cutOff.add(gateway.global.region);
        }
      }
    }
  }

  /// Returns when the last wrong lookup was. It keeps checking for a while beyond the bound.
  private Duration settle(String phase) {
    Duration lastWrong = Duration.ZERO;
    for (Duration time = Duration.ZERO;
        time.compareTo(BOUND.plusSeconds(5)) < 0;
        time = time.plus(CHECK_PERIOD)) {
      for (Host host : hosts) {
        for (Host other : hosts) {
          if (!host.isRightAbout(other)) {
            lastWrong = time.plus(CHECK_PERIOD);
            if (time.compareTo(BOUND) >= 0) {
              throw new IllegalStateException(
                  "%s is wrong about %s %s, seed %d"
                      .formatted(host.node.name, other.node.name, phase, seed));
            }
          }
        }
      }
      advance(CHECK_PERIOD);
    }
    return lastWrong;
  }

  private void advance(Duration time) {
    long end = nanos() + time.toNanos();
    schedule.at(end, () -> {});
    while (schedule.step(end)) {
      // Each step runs one event.
    }
  }

  long nanos() {
    return schedule.elapsedNanos();
  }

  long unixMillis() {
    return 1_700_000_000_000L + nanos() / 1_000_000;
  }

  void after(Duration delay, Runnable action) {
    schedule.after(delay, action);
  }

  Duration upTo(Duration max) {
    return Duration.ofMillis(random.nextLong(max.toMillis() + 1));
  }

  boolean connects(TableNode a, TableNode b) {
    return a.region.equals(b.region) || (!cutOff.contains(a.region) && !cutOff.contains(b.region));
  }

  NodeTables tables(TableNode node) {
    return new NodeTables(node, this::unixMillis);
  }

  /// A region's catalog, and a host that imports the others'.
  private final class Host implements Importer.Host {
    private final TableNode node;
    private final MemoryCatalog catalog;
    private final Importer importer;
    private long gatewaySeenNanos;

    Host(TableNode node) {
      this.node = node;
      var self = new Node(node.name, node.name, "10.0.0.1", node.region, Map.of(), Map.of());
      catalog = new MemoryCatalog(self, this::unixMillis, this::onBug);
      catalog.edit(edit -> edit.putNode(self));
      importer =
          new Importer(
              catalog,
              new Importer.Settings(1 << 24, Duration.ofSeconds(20), false),
              this,
              nanos());
      node.listeners.add(changes -> after(Duration.ZERO, () -> load(changes)));
      after(Duration.ZERO, this::tick);
    }

    private void load(List<TableNode.Applied> changes) {
      var touched = new TreeMap<String, Set<String>>();
      for (TableNode.Applied each : changes) {
        switch (each.table()) {
          case SUMMARIES, DETAILS ->
              touched
                  .computeIfAbsent(each.key().text(0), _ -> new TreeSet<>())
                  .add(each.key().text(1));
          case REGIONS, INTERESTS -> importer.loadRegions(tables(node), false);
          case EXPORTS, DETAIL_EXPORTS, GATEWAYS -> {}
        }
      }
      importer.loadServices(tables(node), touched);
    }

    /// Also stands for the server's monitor of the gateways.
    private void tick() {
      after(CHECK_PERIOD, this::tick);
      importer.renewInterests(
          nanos(),
          (region, services) ->
              node.commit(
                  services.stream()
                      .map(each -> Write.put(Table.INTERESTS, region, each))
                      .toList()));
      gatewaySeenNanos = hasGateway() ? nanos() : gatewaySeenNanos;
      if (nanos() - gatewaySeenNanos > NO_GATEWAY_DETECTION.toNanos()) {
        node.rows(Table.REGIONS)
            .filter(row -> !Freshness.isSilent(row.text(1)))
            .toList()
            .forEach(row -> tables(node).putRegion(row.text(0), "unknown", false, null));
      }
    }

    private boolean hasGateway() {
      return gateways.stream()
          .anyMatch(each -> each.global.isUp && each.global.region.equals(node.region));
    }

    void changeInstance() {
      String service = SERVICES.get(random.nextInt(SERVICES.size()));
      String id = service + random.nextInt(5);
      Status status =
          List.of(Status.PASSING, Status.WARNING, Status.CRITICAL).get(random.nextInt(3));
      if (random.nextInt(5) == 0) {
        catalog.edit(edit -> edit.removeService(node.name, id));
      } else {
        Service instance = Service.of(id, service, "", 80, "v" + random.nextInt(2));
        catalog.edit(edit ->
            edit.putService(node.name, instance).putCheck(node.name, Check.of(id, id, status)));
      }
    }

    /// Looks up every service of another region.
    boolean isRightAbout(Host other) {
      boolean isConnected = hasGateway() && other.hasGateway() && connects(node, other.node);
      Catalog region = catalog.region(other.node.region);
      if (region == null) {
        return equals(other) || !isConnected;
      }
      boolean isRight = true;
      for (String service : SERVICES) {
        var lookup = new Lookup(catalog, false);
        List<Object> found = lookup.read(region, service, () -> describe(region, service));
        isRight &=
            isConnected
                ? lookup.isCertain() && found.equals(describe(other.catalog, service))
                : lookup.ageMillis() > 0;
      }
      return isRight;
    }

    private static List<Object> describe(Catalog catalog, String service) {
      return catalog.service(service).instances().stream()
          .<Object>map(each -> List.of(each.node(), each.service(), each.status()))
          .toList();
    }

    @Override
    public long unixMillis() {
      return RegionSimulation.this.unixMillis();
    }

    @Override
    public CompletableFuture<Void> onNewDemand() {
      return new CompletableFuture<>();
    }

    @Override
    public void onBug(Throwable bug) {
      throw new IllegalStateException("seed " + seed, bug);
    }
  }
}

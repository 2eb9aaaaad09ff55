package dev.verdigris.sim.regions;

import dev.verdigris.discovery.bridge.BridgeDescriptions;
import dev.verdigris.discovery.bridge.Coordinator;
import dev.verdigris.discovery.bridge.GatewayView;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.federation.ExportSelection;
import dev.verdigris.discovery.federation.Exporter;
import dev.verdigris.sim.regions.SimBridge.Side;
import dev.verdigris.sim.regions.TableNode.Table;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A gateway host: its two nodes, its exporter, its coordinator and its four bridges.
final class SimGateway {
  /// How long membership takes to declare a silent node down.
  private static final Duration DETECTION = Duration.ofSeconds(6);

  final TableNode regional;
  final TableNode global;
  private final RegionSimulation world;
  private final Catalog catalog;
  private final List<List<Side>> routes;
  private final Map<List<Side>, SimBridge> bridges = new LinkedHashMap<>();
  private final Map<String, Long> heardNanos = new TreeMap<>();
  private Coordinator coordinator;
  private Exporter exporter;
  private boolean isExportDue;

  SimGateway(RegionSimulation world, Catalog catalog, TableNode regional, TableNode global) {
    this.world = world;
    this.catalog = catalog;
    this.regional = regional;
    this.global = global;
    String region = regional.region;
    routes =
        List.of(
            List.of(
                new Side(regional, Table.EXPORTS, regional.name),
                new Side(global, Table.SUMMARIES, region)),
            List.of(
                new Side(regional, Table.DETAIL_EXPORTS, regional.name),
                new Side(global, Table.DETAILS, region)),
            List.of(
                new Side(global, Table.SUMMARIES, null), new Side(regional, Table.SUMMARIES, null)),
            List.of(
                new Side(global, Table.DETAILS, null), new Side(regional, Table.DETAILS, null)));
    coordinator = newCoordinator();
    exporter = newExporter();
    catalog.watch(Topic.Listing.ALL, this::scheduleExport);
    regional.listeners.add(_ -> scheduleExport());
    world.after(world.upTo(Duration.ofMillis(500)), this::poll);
  }

  private Coordinator newCoordinator() {
    return new Coordinator(global.name, global.name, global.region, world.nanos());
  }

  private Exporter newExporter() {
    return new Exporter(catalog, new ExportSelection(List.of("*"), 2));
  }

  /// Kills or starts both processes, which keep only their tables.
  void setUp(boolean isUp) {
    if (isUp != regional.isUp) {
      regional.isUp = isUp;
      global.isUp = isUp;
      bridges.values().forEach(SimBridge::close);
      coordinator = newCoordinator();
      exporter = newExporter();
      scheduleExport();
    }
  }

  /// Returns whether each bridge's target has the rows of its source.
  boolean hasConverged() {
    return routes.stream()
        .allMatch(route ->
            route
                .getFirst()
                .rows()
                .collect(Collectors.toSet())
                .equals(route.getLast().rows().collect(Collectors.toSet())));
  }

  private void scheduleExport() {
    if (!isExportDue) {
      isExportDue = true;
      world.after(
          regional.delay().plusMillis(5),
          () -> {
            isExportDue = false;
            if (regional.isUp) {
              NodeTables tables = world.tables(regional);
              tables.export(exporter.update(tables, Set.of(), true));
            }
          });
    }
  }

  private void poll() {
    world.after(Duration.ofMillis(500), this::poll);
    if (!global.isUp) {
      return;
    }
    long now = world.nanos();
    long regionalNodes = 2;
    for (SimGateway peer : world.gateways) {
      if (!peer.equals(this) && peer.global.isUp && world.connects(peer.global, global)) {
        heardNanos.put(peer.global.name, now);
        regionalNodes += peer.global.region.equals(global.region) ? 1 : 0;
      }
    }
    heardNanos.values().removeIf(heard -> now - heard > DETECTION.toNanos());
    var live = new TreeMap<String, List<Duration>>();
    heardNanos.keySet().forEach(each -> live.put(each, List.of()));
    boolean isBehind = regional.isBehind() || global.isBehind();
    coordinator.poll(
        new Coordinator.Observation(
            now,
            world.unixMillis(),
            regional.name,
            regionalNodes,
            live.size() + 1L,
            isBehind,
            live,
            BridgeDescriptions.NONE),
        world.tables(regional),
        world.tables(global));
    GatewayView view = coordinator.view(now);
    if (view != null) {
      for (List<Side> route : routes) {
        SimBridge bridge =
            bridges.computeIfAbsent(
                route,
                _ ->
                    new SimBridge(
                        world, route.getFirst(), route.getLast(), coordinator, view.term()));
        if (!bridge.poll(view.earlier().size())) {
          bridges.remove(route);
        }
      }
    }
  }
}

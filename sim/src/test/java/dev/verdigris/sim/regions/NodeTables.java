package dev.verdigris.sim.regions;

import dev.verdigris.discovery.bridge.GatewayRow;
import dev.verdigris.discovery.bridge.GatewayTables;
import dev.verdigris.discovery.bridge.Row;
import dev.verdigris.discovery.federation.Detail;
import dev.verdigris.discovery.federation.Exporter;
import dev.verdigris.discovery.federation.RegionStore;
import dev.verdigris.discovery.federation.Summary;
import dev.verdigris.sim.regions.TableNode.Table;
import dev.verdigris.sim.regions.TableNode.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What gateways, exporters and importers read and write, on a [TableNode].
record NodeTables(TableNode node, LongSupplier unixMillis) implements GatewayTables, RegionStore {
  @Override
  public Map<String, GatewayRow> gateways() {
    var all = new TreeMap<String, GatewayRow>();
    node.rows(Table.GATEWAYS).forEach(row -> all.put(row.text(0), GatewayRow.of(row)));
    return all;
  }

  @Override
  public void put(GatewayRow row) {
    node.commit(
        List.of(
            Write.put(
                Table.GATEWAYS,
                row.id(),
                row.name(),
                row.region(),
                row.node(),
                row.state(),
                row.bridges(),
                row.regionalNodes(),
                row.globalNodes(),
                row.created(),
                row.round())));
  }

  @Override
  public void deleteGateway(String id) {
    node.commit(List.of(Write.delete(Table.GATEWAYS, id)));
  }

  @Override
  public void deleteRetiredRegions() {
    throw new IllegalStateException("a gateway retired a region although none was renamed");
  }

  @Override
  public List<Row> regions() {
    return node.rows(Table.REGIONS).toList();
  }

  @Override
  public void putRegion(
      String region, String status, boolean keepsSince, @Nullable Long rttMillis) {
    long since =
        keepsSince
            ? node.get(Table.REGIONS, Row.of(List.of(region))).number(2)
            : unixMillis.getAsLong();
    node.commit(List.of(Write.put(Table.REGIONS, region, status, since, rttMillis)));
  }

  @Override
  public void deleteRegion(String region) {
    node.commit(List.of(Write.delete(Table.REGIONS, region)));
  }

  @Override
  public List<Region> regions(String ownDatacenter) {
    return node.rows(Table.REGIONS)
        .filter(row -> !row.text(0).equals(ownDatacenter))
        .map(row -> new Region(row.text(0), row.text(1), row.number(2)))
        .toList();
  }

  @Override
  public List<String> remoteServices(String region, long limit) {
    return node.rows(Table.SUMMARIES, region)
        .map(row -> row.text(1))
        .sorted()
        .limit(limit)
        .toList();
  }

  @Override
  public Summary remoteSummary(String region, String service) {
    return summary(Table.SUMMARIES, region, service);
  }

  @Override
  public Summary exportedSummary(String service) {
    return summary(Table.EXPORTS, node.name, service);
  }

  private Summary summary(Table table, String owner, String service) {
    Row row = node.get(table, Row.of(List.of(owner, service)));
    return row.exists() ? new Summary(row.text(2), row.text(3)) : Summary.ABSENT;
  }

  @Override
  public Map<String, Detail> remoteDetails(String region, String service, long charsMax) {
    return details(Table.DETAILS, region, service);
  }

  @Override
  public Map<String, Detail> exportedDetails(String service) {
    return details(Table.DETAIL_EXPORTS, node.name, service);
  }

  private Map<String, Detail> details(Table table, String owner, String service) {
    return node.rows(table, owner, service)
        .collect(Collectors.toMap(row -> row.text(2), row -> new Detail(row.text(3), row.text(4))));
  }

  @Override
  public Map<String, Set<String>> interests() {
    return node.rows(Table.INTERESTS)
        .collect(
            Collectors.groupingBy(
                row -> row.text(0), Collectors.mapping(row -> row.text(1), Collectors.toSet())));
  }

  @Override
  public Set<String> wanted(String ownDatacenter) {
    return node.rows(Table.DETAILS)
        .filter(row -> row.text(1).equals(WANT + ownDatacenter))
        .map(row -> row.text(2))
        .collect(Collectors.toSet());
  }

  @Override
  public Set<String> exportedServices() {
    return Stream.concat(
            node.rows(Table.EXPORTS, node.name), node.rows(Table.DETAIL_EXPORTS, node.name))
        .map(row -> row.text(1))
        .collect(Collectors.toSet());
  }

  void export(Exporter.Changes changes) {
    var writes = new ArrayList<Write>();
    changes
        .summaries()
        .forEach((service, row) ->
            writes.add(
                row.equals(Summary.ABSENT)
                    ? Write.delete(Table.EXPORTS, node.name, service)
                    : Write.put(
                        Table.EXPORTS, node.name, service, row.instances(), row.options())));
    changes
        .details()
        .forEach((service, rows) ->
            rows.forEach((item, row) ->
                writes.add(
                    row == null
                        ? Write.delete(Table.DETAIL_EXPORTS, node.name, service, item)
                        : Write.put(
                            Table.DETAIL_EXPORTS,
                            node.name,
                            service,
                            item,
                            row.value(),
                            row.health()))));
    node.commit(writes);
  }
}

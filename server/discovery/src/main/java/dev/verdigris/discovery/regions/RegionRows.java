package dev.verdigris.discovery.regions;

import dev.verdigris.component.RegionTables;
import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.federation.Detail;
import dev.verdigris.discovery.federation.Exporter;
import dev.verdigris.discovery.federation.Importer;
import dev.verdigris.discovery.federation.RegionStore;
import dev.verdigris.discovery.federation.Summary;
import dev.verdigris.discovery.tables.CatalogRows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The statements on the tables in [RegionTables]. A value that is too long to be valid is cut.
///
/// @param actor this node's
record RegionRows(CatalogRows rows, String actor) implements RegionStore {
  /// Further regions are ignored. Each is a priority in xDS, and Envoy accepts 128.
  private static final int REGIONS_MAX = 100;

  private static final int INTERESTS_MAX = 100_000;
  private static final List<String> EXPORTS =
      List.of(RegionTables.EXPORTS, RegionTables.DETAIL_EXPORTS);
  private static final String OF_FORMER_GATEWAYS =
      " WHERE node NOT IN (SELECT node FROM bridge_gateways)";

  @Override
  public List<Region> regions(String ownDatacenter) {
    return rows.query(
        """
        SELECT region, status, since FROM bridge_regions
        WHERE region <> ? AND region NOT GLOB '*[^a-z0-9_-]*' AND length(region) BETWEEN 1 AND 63
          AND region NOT IN (SELECT region FROM bridge_gateways WHERE state <> 'conflict')
        ORDER BY rtt_ms NULLS LAST, region LIMIT ?
        """,
        row -> new Region(row.requireText(0), row.requireText(1), row.columnLong(2)),
        ownDatacenter,
        REGIONS_MAX);
  }

  @Override
  public List<String> remoteServices(String region, long limit) {
    return rows.names(
        "SELECT substr(service, 1, ?) FROM discovery_remote_services WHERE region = ?"
            + " ORDER BY service LIMIT ?",
        DefinitionLimits.NAME_CHARS_MAX + 1,
        region,
        limit);
  }

  @Override
  public Summary remoteSummary(String region, String service) {
    return summary("discovery_remote_services WHERE region", region, service);
  }

  @Override
  public Summary exportedSummary(String service) {
    return summary("discovery_exports WHERE node", actor, service);
  }

  private Summary summary(String from, String owner, String service) {
    List<Summary> found =
        rows.query(
            "SELECT substr(instances, 1, ?1), substr(options, 1, ?1) FROM "
                + from
                + " = ?2 AND service = ?3",
            row -> new Summary(row.requireText(0), row.requireText(1)),
            Summary.CHARS_MAX + 1,
            owner,
            service);
    return found.isEmpty() ? Summary.ABSENT : found.getFirst();
  }

  @Override
  public Map<String, Detail> remoteDetails(String region, String service, long charsMax) {
    String from = "discovery_remote_details WHERE region";
    String sum = "SELECT total(length(item) + length(value) + length(health)) FROM " + from;
    long chars =
        rows.query(sum + " = ? AND service = ?", row -> row.columnLong(0), region, service)
            .getFirst();
    return chars > charsMax ? Map.of() : details(from, region, service);
  }

  @Override
  public Map<String, Detail> exportedDetails(String service) {
    return details("discovery_detail_exports WHERE node", actor, service);
  }

  private Map<String, Detail> details(String from, String owner, String service) {
    var details = new HashMap<String, Detail>();
    rows.query(
            "SELECT item, value, health FROM " + from + " = ? AND service = ?",
            row ->
                Map.entry(row.requireText(0), new Detail(row.requireText(1), row.requireText(2))),
            owner,
            service)
        .forEach(each -> details.put(each.getKey(), each.getValue()));
    return details;
  }

  @Override
  public Map<String, Set<String>> interests() {
    return rows
        .query(
            "SELECT substr(region, 1, 64), substr(service, 1, ?) FROM discovery_interests LIMIT ?",
            row -> Map.entry(row.requireText(0), row.requireText(1)),
            DefinitionLimits.NAME_CHARS_MAX,
            INTERESTS_MAX)
        .stream()
        .collect(
            Collectors.groupingBy(
                Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toSet())));
  }

  /// Writes only if the interest would end within two renewal periods, so that few hosts write.
  void storeInterest(String region, String service, long nowMillis) {
    rows.execute(
        "INSERT INTO discovery_interests (region, service, until) VALUES (?, ?, ?3)"
            + " ON CONFLICT DO UPDATE SET until = ?3 WHERE until < ?3 - ?4",
        region,
        service,
        nowMillis + Importer.INTEREST_LIFETIME.toMillis(),
        Importer.RENEWAL_PERIOD.toMillis());
  }

  /// Also deletes what a host with a wrong clock has dated far ahead.
  void deleteExpiredInterests(long nowMillis) {
    rows.execute(
        "DELETE FROM discovery_interests WHERE until NOT BETWEEN ?1 AND ?1 + 2 * ?2",
        nowMillis,
        Importer.INTEREST_LIFETIME.toMillis());
  }

  @Override
  public Set<String> wanted(String ownDatacenter) {
    return Set.copyOf(
        rows.names(
            "SELECT DISTINCT substr(item, 1, ?) FROM discovery_remote_details"
                + " WHERE region IN (SELECT region FROM bridge_regions) AND service = ? LIMIT ?",
            DefinitionLimits.NAME_CHARS_MAX,
            WANT + ownDatacenter,
            INTERESTS_MAX));
  }

  boolean isGateway() {
    return !rows.names("SELECT 1 FROM bridge_gateways WHERE node = ?", actor).isEmpty();
  }

  @Override
  public Set<String> exportedServices() {
    return Set.copyOf(
        rows.names(
            "SELECT service FROM discovery_exports WHERE node = ?1"
                + " UNION SELECT service FROM discovery_detail_exports WHERE node = ?1",
            actor));
  }

  void export(Exporter.Changes changes) {
    changes.summaries().forEach(this::export);
    changes
        .details()
        .forEach((service, all) -> all.forEach((item, row) -> export(service, item, row)));
  }

  private void export(String service, Summary row) {
    if (row.equals(Summary.ABSENT)) {
      rows.execute("DELETE FROM discovery_exports WHERE node = ? AND service = ?", actor, service);
    } else {
      rows.execute(
          "INSERT INTO discovery_exports (node, service, instances, options) VALUES (?, ?, ?3, ?4)"
              + " ON CONFLICT DO UPDATE SET instances = ?3, options = ?4",
          actor,
          service,
          row.instances(),
          row.options());
    }
  }

  private void export(String service, String item, @Nullable Detail row) {
    if (row == null) {
      rows.execute(
          "DELETE FROM discovery_detail_exports WHERE node = ? AND service = ? AND item = ?",
          actor,
          service,
          item);
    } else {
      rows.execute(
          "INSERT INTO discovery_detail_exports (node, service, item, value, health)"
              + " VALUES (?, ?, ?, ?4, ?5) ON CONFLICT DO UPDATE SET value = ?4, health = ?5",
          actor,
          service,
          item,
          row.value(),
          row.health());
    }
  }

  boolean hasExportsOfFormerGateways() {
    return EXPORTS.stream()
        .anyMatch(table ->
            !rows.names("SELECT 1 FROM " + table + OF_FORMER_GATEWAYS + " LIMIT 1").isEmpty());
  }

  void deleteExportsOfFormerGateways() {
    EXPORTS.forEach(table -> rows.execute("DELETE FROM " + table + OF_FORMER_GATEWAYS));
  }
}

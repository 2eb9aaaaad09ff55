package dev.verdigris.discovery.regions;

import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.tables.CatalogRows;
import java.util.List;

/// The statements on the tables in [dev.verdigris.component.RegionTables].
record RegionRows(CatalogRows rows) {
  /// Further regions are ignored. Each is a priority in xDS, and Envoy accepts 128.
  private static final int REGIONS_MAX = 100;

  private static final String FORMER_GATEWAYS =
      " FROM discovery_exports WHERE node NOT IN (SELECT node FROM bridge_gateways)";

  /// Returns the other regions, nearest first, and last those that are stale or unreachable.
  List<String> rankedRegions(String ownDatacenter) {
    return rows.names(
        """
        SELECT region FROM bridge_regions
        WHERE region <> ? AND region NOT GLOB '*[^a-z0-9_-]*' AND length(region) BETWEEN 1 AND 63
          AND region NOT IN (SELECT region FROM bridge_gateways WHERE state <> 'conflict')
        ORDER BY status NOT IN ('current', 'held', 'unknown'), rtt_ms NULLS LAST, region LIMIT ?
        """,
        ownDatacenter,
        REGIONS_MAX);
  }

  /// Returns the first services of a region by name. Overlong names are cut to one more character
  /// than is valid.
  List<String> remoteServices(String region, long limit) {
    return rows.names(
        "SELECT substr(service, 1, ?) FROM discovery_remote_services WHERE region = ?"
            + " ORDER BY service LIMIT ?",
        DefinitionLimits.NAME_CHARS_MAX + 1,
        region,
        limit);
  }

  /// Returns the column `instances`, which is cut if it is too long to be valid.
  String remoteInstances(String region, String service) {
    List<String> found =
        rows.names(
            "SELECT substr(instances, 1, ?) FROM discovery_remote_services"
                + " WHERE region = ? AND service = ?",
            ExportedInstance.PER_SERVICE_MAX * ExportedInstance.CHARS_MAX + 1,
            region,
            service);
    return found.isEmpty() ? "[]" : found.getFirst();
  }

  boolean isGateway(String actor) {
    return !rows.names("SELECT 1 FROM bridge_gateways WHERE node = ?", actor).isEmpty();
  }

  List<String> exportedServices(String actor) {
    return rows.names("SELECT service FROM discovery_exports WHERE node = ?", actor);
  }

  /// Returns the column `instances`, or the empty string if there is no row.
  String exported(String actor, String service) {
    String sql = "SELECT instances FROM discovery_exports WHERE node = ? AND service = ?";
    return String.join("", rows.names(sql, actor, service));
  }

  /// @param instances empty to delete the row
  void export(String actor, String service, String instances) {
    if (instances.isEmpty()) {
      rows.execute("DELETE FROM discovery_exports WHERE node = ? AND service = ?", actor, service);
    } else {
      rows.execute(
          "INSERT INTO discovery_exports (node, service, instances) VALUES (?, ?, ?)"
              + " ON CONFLICT DO UPDATE SET instances = excluded.instances",
          actor,
          service,
          instances);
    }
  }

  boolean hasExportsOfFormerGateways() {
    return !rows.names("SELECT 1" + FORMER_GATEWAYS + " LIMIT 1").isEmpty();
  }

  void deleteExportsOfFormerGateways() {
    rows.execute("DELETE" + FORMER_GATEWAYS);
  }
}

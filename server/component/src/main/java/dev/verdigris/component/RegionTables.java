package dev.verdigris.component;

import dev.verdigris.schema.SchemaText;

/// The tables through which the bridge and service discovery exchange data about regions. They are
/// the same in a regional cluster and in the global one. Later releases may only add columns with
/// defaults.
public final class RegionTables {
  /// What each gateway's regional node exports. A row with an empty `service` marks a complete
  /// export.
  public static final String EXPORTS = "discovery_exports";

  /// The exports of all regions, including the own one.
  public static final String REMOTE_SERVICES = "discovery_remote_services";

  /// What each gateway's regional node exports on demand, and what its region demands.
  public static final String DETAIL_EXPORTS = "discovery_detail_exports";

  /// Those rows of all regions. A region does not import its own.
  public static final String REMOTE_DETAILS = "discovery_remote_details";

  /// The services of other regions that a region's hosts have looked up, with the Unix time in
  /// milliseconds until which they are exported in full. The empty service stands for everything.
  public static final String INTERESTS = "discovery_interests";

  /// The freshness and distance of each region, as this region's gateways see it.
  public static final String REGIONS = "bridge_regions";

  /// In a region its own gateways, and in the global cluster all of them.
  public static final String GATEWAYS = "bridge_gateways";

  /// Several components may list this text among their tables.
  public static final SchemaText SCHEMA =
      new SchemaText(
          "the tables for regions",
          """
          CREATE TABLE IF NOT EXISTS discovery_exports (
            node TEXT NOT NULL,
            service TEXT NOT NULL,
            instances TEXT NOT NULL DEFAULT '[]',
            options TEXT NOT NULL DEFAULT '{}',
            PRIMARY KEY (node, service)
          ) WITHOUT ROWID;
          CREATE TABLE IF NOT EXISTS discovery_remote_services (
            region TEXT NOT NULL,
            service TEXT NOT NULL,
            instances TEXT NOT NULL DEFAULT '[]',
            options TEXT NOT NULL DEFAULT '{}',
            PRIMARY KEY (region, service)
          ) WITHOUT ROWID;
          CREATE TABLE IF NOT EXISTS discovery_detail_exports (
            node TEXT NOT NULL,
            service TEXT NOT NULL,
            item TEXT NOT NULL,
            value TEXT NOT NULL DEFAULT '',
            health TEXT NOT NULL DEFAULT '',
            PRIMARY KEY (node, service, item)
          ) WITHOUT ROWID;
          CREATE TABLE IF NOT EXISTS discovery_remote_details (
            region TEXT NOT NULL,
            service TEXT NOT NULL,
            item TEXT NOT NULL,
            value TEXT NOT NULL DEFAULT '',
            health TEXT NOT NULL DEFAULT '',
            PRIMARY KEY (region, service, item)
          ) WITHOUT ROWID;
          CREATE TABLE IF NOT EXISTS discovery_interests (
            region TEXT NOT NULL,
            service TEXT NOT NULL,
            until INTEGER NOT NULL DEFAULT 0,
            PRIMARY KEY (region, service)
          ) WITHOUT ROWID;
          CREATE TABLE IF NOT EXISTS bridge_regions (
            region TEXT NOT NULL PRIMARY KEY,
            status TEXT NOT NULL DEFAULT '',
            since INTEGER NOT NULL DEFAULT 0,
            rtt_ms INTEGER
          ) WITHOUT ROWID;
          CREATE TABLE IF NOT EXISTS bridge_gateways (
            id TEXT NOT NULL PRIMARY KEY,
            name TEXT NOT NULL DEFAULT '',
            region TEXT NOT NULL DEFAULT '',
            node TEXT NOT NULL DEFAULT '',
            state TEXT NOT NULL DEFAULT '',
            bridges TEXT NOT NULL DEFAULT '{}',
            regional_nodes INTEGER NOT NULL DEFAULT 0,
            global_nodes INTEGER NOT NULL DEFAULT 0,
            created INTEGER NOT NULL DEFAULT 0,
            round INTEGER NOT NULL DEFAULT 0
          ) WITHOUT ROWID;
          """);

  private RegionTables() {}
}

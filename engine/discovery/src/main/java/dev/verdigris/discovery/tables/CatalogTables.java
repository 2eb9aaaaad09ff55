package dev.verdigris.discovery.tables;

/// The definitions of the catalog's tables and view.
///
/// The tables have no constraints that a row could violate, because a node parks the transactions
/// that it cannot apply. Later releases may only add columns with defaults.
public final class CatalogTables {
  public static final String NODES = "discovery_nodes";
  public static final String SERVICES = "discovery_services";
  public static final String CHECKS = "discovery_checks";
  public static final String DEREGISTRATIONS = "discovery_deregistrations";
  public static final String KV = "discovery_kv";
  public static final String INSTANCES_VIEW = "discovery_instances";

  /// The tables that Consul sync writes, if the user has defined them.
  public static final String IMPORTED_SERVICES = "consul_services";

  public static final String IMPORTED_CHECKS = "consul_checks";

  public static final String SCHEMA =
      """
      CREATE TABLE discovery_nodes (
        name TEXT NOT NULL PRIMARY KEY,
        id TEXT NOT NULL DEFAULT '',
        address TEXT NOT NULL DEFAULT '',
        datacenter TEXT NOT NULL DEFAULT 'dc1',
        tagged_addresses TEXT NOT NULL DEFAULT '{}',
        meta TEXT NOT NULL DEFAULT '{}',
        actor TEXT NOT NULL DEFAULT ''
      ) WITHOUT ROWID;
      CREATE TABLE discovery_services (
        node TEXT NOT NULL,
        id TEXT NOT NULL,
        name TEXT NOT NULL DEFAULT '',
        tags TEXT NOT NULL DEFAULT '[]',
        address TEXT NOT NULL DEFAULT '',
        port INTEGER NOT NULL DEFAULT 0,
        meta TEXT NOT NULL DEFAULT '{}',
        weight_passing INTEGER NOT NULL DEFAULT 1,
        weight_warning INTEGER NOT NULL DEFAULT 1,
        extras TEXT NOT NULL DEFAULT '{}',
        origin TEXT NOT NULL DEFAULT '',
        PRIMARY KEY (node, id)
      ) WITHOUT ROWID;
      CREATE INDEX discovery_services_by_name ON discovery_services (name);
      CREATE TABLE discovery_checks (
        node TEXT NOT NULL,
        id TEXT NOT NULL,
        name TEXT NOT NULL DEFAULT '',
        service_id TEXT NOT NULL DEFAULT '',
        type TEXT NOT NULL DEFAULT '',
        status TEXT NOT NULL DEFAULT 'critical',
        output TEXT NOT NULL DEFAULT '',
        notes TEXT NOT NULL DEFAULT '',
        changed_at INTEGER NOT NULL DEFAULT 0,
        origin TEXT NOT NULL DEFAULT '',
        definition TEXT NOT NULL DEFAULT '',
        PRIMARY KEY (node, id)
      ) WITHOUT ROWID;
      CREATE INDEX discovery_checks_by_service ON discovery_checks (node, service_id);
      CREATE TABLE discovery_deregistrations (
        node TEXT NOT NULL,
        id TEXT NOT NULL,
        requested_at INTEGER NOT NULL DEFAULT 0,
        PRIMARY KEY (node, id)
      ) WITHOUT ROWID;
      CREATE TABLE discovery_kv (
        key TEXT PRIMARY KEY NOT NULL,
        value BLOB,
        flags INTEGER NOT NULL DEFAULT 0
      );
      """;

  /// Without `INDEXED BY`, SQLite prefers the primary key and scans all checks of the node.
  /// `__vg_down_nodes` lists failed nodes by name, and unreachable instances as `NODE/ID`.
  public static final String INSTANCES_SELECT =
      """
      SELECT s.name AS service, s.node, s.id,
        iif(s.address = '', n.address, s.address) AS address, s.port, s.tags, s.meta, n.datacenter,
        CASE WHEN EXISTS (SELECT 1 FROM __vg_down_nodes d WHERE d.name IN (s.node, s.node || '/' || s.id)) THEN 'critical'
        ELSE CASE (
          SELECT max(CASE c.status WHEN 'passing' THEN 0 WHEN 'warning' THEN 1 ELSE 2 END)
          FROM discovery_checks c INDEXED BY discovery_checks_by_service
          WHERE c.node = s.node AND c.service_id IN (s.id, '')
        ) WHEN 2 THEN 'critical' WHEN 1 THEN 'warning' ELSE 'passing' END END AS status
      FROM discovery_services s JOIN discovery_nodes n ON n.name = s.node
      WHERE s.name <> '' AND s.id <> '' AND NOT EXISTS (
        SELECT 1 FROM discovery_deregistrations r WHERE r.node = s.node AND r.id = s.id)
      """;

  private CatalogTables() {}
}

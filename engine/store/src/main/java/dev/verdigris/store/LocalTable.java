package dev.verdigris.store;

/// A table that holds this node's own view of the cluster. It is not replicated, but built-in views and live
/// queries can read it. Its first column is its primary key, and has the type `TEXT`.
public enum LocalTable {
  /// The nodes of the discovery catalog that are down.
  DOWN_NODES(
      SqlNames.DOWN_NODES,
      "(name TEXT PRIMARY KEY NOT NULL, since INTEGER NOT NULL) WITHOUT ROWID"),

  /// The rows of [SqlNames#HOSTS_VIEW], which shows all columns but the last.
  HOSTS(
      SqlNames.HOSTS,
      """
      (name TEXT PRIMARY KEY NOT NULL, actor_id TEXT, address TEXT NOT NULL, state TEXT NOT NULL,
        changed_at INTEGER NOT NULL, tier INTEGER NOT NULL, meta TEXT NOT NULL,
        routable INTEGER NOT NULL, last_known INTEGER NOT NULL, is_self INTEGER NOT NULL,
        boot_id TEXT, status TEXT) WITHOUT ROWID;
      CREATE INDEX IF NOT EXISTS __vg_host_records_by_actor ON __vg_host_records (actor_id);
      CREATE INDEX IF NOT EXISTS __vg_host_records_by_address ON __vg_host_records (address)\
      """),

  /// A copy of [#HOSTS] for release 0.7.0, so that neither a downgrade nor an upgrade changes a route.
  PREVIOUS_HOSTS(
      SqlNames.PREVIOUS_HOSTS,
      """
      (name TEXT PRIMARY KEY NOT NULL, actor_id TEXT, address TEXT NOT NULL, state TEXT NOT NULL,
        changed_at INTEGER NOT NULL, tier INTEGER NOT NULL, meta TEXT NOT NULL,
        routable INTEGER NOT NULL, last_known INTEGER NOT NULL, is_self INTEGER NOT NULL) WITHOUT ROWID;
      CREATE INDEX IF NOT EXISTS __vg_hosts_by_actor ON __vg_hosts (actor_id);
      CREATE INDEX IF NOT EXISTS __vg_hosts_by_address ON __vg_hosts (address)\
      """);

  private final String tableName;
  private final String definition;

  LocalTable(String tableName, String definition) {
    this.tableName = tableName;
    this.definition = definition;
  }

  public String tableName() {
    return tableName;
  }

  /// Returns the statements that create the table unless it exists.
  public String createSql() {
    return "CREATE TABLE IF NOT EXISTS " + tableName + " " + definition;
  }
}

package dev.verdigris.store;

import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.TableSql;

/// For code that inspects the schema of a store or generates SQL for it: identifies the internal
/// objects, and quotes names and strings.
public final class SqlNames {
  /// The read-only table that lists constraint conflicts. Clients may query it.
  public static final String CONFLICTS = Names.CONFLICTS;

  /// The table of the writes that concurrent changes have discarded.
  public static final String DISCARDED = Names.DISCARDED;

  /// The local table of the discovery catalog's nodes that this node considers down. Live queries
  /// can read it although it is not replicated.
  public static final String DOWN_NODES = "__vg_down_nodes";

  /// The built-in view of the cluster's hosts.
  public static final String HOSTS_VIEW = "verdigris_hosts";

  /// The local table behind [#HOSTS_VIEW]. Reading it needs a grant for that view.
  public static final String HOSTS = "__vg_host_records";

  /// The table that release 0.7.0 has in place of [#HOSTS], with its first ten columns.
  public static final String PREVIOUS_HOSTS = "__vg_hosts";

  private SqlNames() {}

  /// Returns a query for one key column of the deleted rows whose tombstones a replicated table still has.
  public static String selectDeletedKeys(String table, String keyColumn) {
    return TableSql.selectDeletedKeys(table, keyColumn);
  }

  /// Returns whether a table, view, index or trigger name is reserved for the store.
  public static boolean isInternal(String name) {
    return Names.isInternal(name);
  }

  /// Returns whether an SQL function is reserved for the store's own triggers and views.
  public static boolean isInternalFunction(String name) {
    return Names.isInternalFunction(name);
  }

  /// Quotes a name as an SQL identifier.
  public static String quoted(String name) {
    return Names.quoted(name);
  }

  /// Quotes a string as an SQL literal.
  public static String literal(String text) {
    return Names.literal(text);
  }
}

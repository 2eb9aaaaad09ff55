package dev.verdigris.store;

import java.util.function.Predicate;

/// The tables that one client may read and write.
///
/// A statement needs a grant for every table that it can touch, including those that it reaches
/// through views, triggers and foreign keys.
///
/// @param user identifies the client in error messages
/// @param mayRead tests a table name, or [#ALL_TABLES]
public record TablePolicy(String user, Predicate<String> mayRead, Predicate<String> mayWrite) {
  /// The name that is tested for objects that expose the data of every table, such as
  /// `crsql_changes`.
  public static final String ALL_TABLES = "*";

  private static final String DENIED = "permission denied for ";

  /// Returns whether the reason for which a statement was denied is a missing grant.
  public static boolean isMissingGrant(String denialReason) {
    return denialReason.startsWith(DENIED);
  }

  /// Returns whether a client with these grants may read a table, which may be an internal one.
  public static boolean mayRead(String table, Predicate<String> grants) {
    if (table.equals(SqlNames.HOSTS)) {
      return grants.test(SqlNames.HOSTS_VIEW);
    }
    return table.equals(SqlNames.DOWN_NODES)
        || grants.test(SqlNames.isInternal(table) ? ALL_TABLES : table);
  }
}

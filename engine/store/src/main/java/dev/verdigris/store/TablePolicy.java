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
}

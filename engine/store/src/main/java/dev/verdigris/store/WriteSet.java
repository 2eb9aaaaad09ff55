package dev.verdigris.store;

import java.util.Map;

/// The rows touched by one SQLite transaction: a group of client transactions or a batch of remote
/// changesets.
public interface WriteSet {
  /// Returns the touched keys by table name, spelled as in the schema.
  Map<String, TouchedKeys> byTable();

  /// Returns whether the schema changed, in which case any table or view may have different columns
  /// or rows.
  boolean changesSchema();

  /// Returns the position of this transaction in its feed, starting at 1. Transactions that touch
  /// nothing are not counted.
  long number();

  /// Returns whether the transaction was rolled back after it was offered. The value is final once
  /// [Feed#finished] has reached [#number].
  boolean isRolledBack();
}

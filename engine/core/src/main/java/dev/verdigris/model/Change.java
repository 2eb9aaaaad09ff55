package dev.verdigris.model;

import java.util.Objects;

/// A replicated write to one cell, or the creation or deletion of one row.
///
/// The enclosing [Changeset] supplies the version, actor and timestamp.
///
/// @param table the unquoted table name
/// @param key the row's primary key
/// @param column the column name, or [#ROW] for the sentinel that records a row's creation or
///     deletion
/// @param value the value written; NULL for [#ROW]
/// @param columnVersion how many times the column was written at this causal length; for [#ROW],
///     the causal length
/// @param causalLength the row's causal length on the writer: odd if the row exists, even if it is
///     deleted
/// @param seq the row's sequence number within the transaction
public record Change(
    String table,
    PackedKey key,
    String column,
    SqlValue value,
    long columnVersion,
    long causalLength,
    Seq seq) {
  /// The column name that denotes the row itself (cr-sqlite's sentinel).
  public static final String ROW = "-1";

  /// The size of the numeric fields. Table and column name strings are usually shared.
  private static final long FIXED_BYTES = 48;

  private static final long ENCODED_FIXED_BYTES = 8;

  public Change {
    Objects.requireNonNull(table);
    Objects.requireNonNull(column);
  }

  /// Returns the approximate memory use of this change.
  public long estimatedBytes() {
    return FIXED_BYTES + key.bytes().length + column.length() + SqlValue.contentBytes(value);
  }

  /// Returns about how many bytes this change takes in a message, without its key.
  public long payloadBytes() {
    return ENCODED_FIXED_BYTES + SqlValue.contentBytes(value);
  }

  public boolean isRow() {
    return column.equals(ROW);
  }

  public boolean isOfSameRow(Change other) {
    return table.equals(other.table) && key.equals(other.key);
  }
}

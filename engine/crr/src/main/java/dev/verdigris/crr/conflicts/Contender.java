package dev.verdigris.crr.conflicts;

import dev.verdigris.crr.conflicts.UniqueRows.Claim;
import dev.verdigris.crr.tables.UniqueKey;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.List;
import java.util.Map;

/// A live row, visible or hidden, with the unique values that it competes for. It depends only on
/// the row's cells. Rows are ordered by their latest write to a unique key.
///
/// @param latest the latest of the row's claims, including those that compete with no other row
/// @param claims the row's claim to each index entry. A key has none if one of its values is NULL,
///     or if it is partial and excludes the row
record Contender(Claim latest, Map<Entry, Claim> claims) implements Comparable<Contender> {
  /// An entry of a unique index. Two are equal exactly if SQLite treats them as duplicates.
  record Entry(UniqueKey unique, List<SqlValue> normalizedValues) {}

  PackedKey key() {
    return latest.row();
  }

  @Override
  public int compareTo(Contender other) {
    return latest.compareTo(other.latest);
  }
}

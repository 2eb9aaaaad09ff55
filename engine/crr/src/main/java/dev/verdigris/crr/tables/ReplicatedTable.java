package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/// Describes a table whose rows are replicated.
///
/// Clocks can cover more than the local schema: columns and whole tables that only peers have, or
/// that were dropped locally. These are called *absent*. Their values are kept in shadow storage
/// (`__vg_attic`), so that they can be forwarded to peers and restored if the schema gains them.
///
/// A column may also have a different type on the node that wrote a value. The table then shows the
/// converted value, while shadow storage keeps the original, which is what replicas agree on. Such
/// a column is called *altered*. So is a column that is `NOT NULL` locally and receives a NULL.
///
/// @param id identifies the table within this database
/// @param name the unquoted local name
/// @param keys the primary key columns, in key order
/// @param normalizations the normalization of each key column. An absent table uses keys as peers
///     send them
/// @param keyAffinities the affinity of each key column
/// @param columns the columns that have cells: non-key columns that are not generated, and key
///     columns that are normalized. A column's index is its ID, which is stable while the table is
///     present
/// @param storages how each column stores values. Absent columns store them unchanged
/// @param initialColumns the number of columns when replication of the table began. Later columns
///     have no clock in a row until they are written
/// @param isPresent whether the local schema has the table
/// @param absent the IDs of the columns that the schema lacks; all of them if it lacks the table
/// @param altered the IDs of the present columns that may have values in shadow storage
/// @param initialCausalLength the causal length of a row without a previous clock: 1, or a value
///     above every tombstone that this node has collected from the table, or has missed
/// @param identity the name that changes carry; see [Identities]. With the number of key columns,
///     it identifies the table on every node
/// @param columnNames maps between the identities and the local names of the columns
public record ReplicatedTable(
    int id,
    String name,
    List<String> keys,
    List<KeyNormalization> normalizations,
    List<Affinity> keyAffinities,
    List<String> columns,
    List<Storage> storages,
    int initialColumns,
    boolean isPresent,
    BitSet absent,
    BitSet altered,
    long initialCausalLength,
    String identity,
    NameMap columnNames) {
  public ReplicatedTable {
    keys = List.copyOf(keys);
    normalizations = List.copyOf(normalizations);
    keyAffinities = List.copyOf(keyAffinities);
    columns = List.copyOf(columns);
    storages = List.copyOf(storages);
    absent = (BitSet) absent.clone();
    altered = (BitSet) altered.clone();
  }

  /// Describes a table for local use, where its identities do not matter.
  public ReplicatedTable(
      int id,
      String name,
      List<String> keys,
      List<KeyNormalization> normalizations,
      List<Affinity> keyAffinities,
      List<String> columns,
      List<Storage> storages,
      int initialColumns,
      boolean isPresent,
      BitSet absent,
      BitSet altered,
      long initialCausalLength) {
    this(
        id,
        name,
        keys,
        normalizations,
        keyAffinities,
        columns,
        storages,
        initialColumns,
        isPresent,
        absent,
        altered,
        initialCausalLength,
        name,
        NameMap.EMPTY);
  }

  /// Returns the name that changes carry for a column.
  public String columnIdentity(int column) {
    return columnNames.identityOf(columns.get(column));
  }

  /// Returns the ID of the column with this identity, or -1 if there is none.
  public int columnWithIdentity(String columnIdentity) {
    return columns.indexOf(columnNames.nameOf(columnIdentity));
  }

  /// Returns a copy, which the caller may modify.
  @Override
  public BitSet absent() {
    return (BitSet) absent.clone();
  }

  /// Returns a copy, which the caller may modify.
  @Override
  public BitSet altered() {
    return (BitSet) altered.clone();
  }

  public boolean hasColumn(int column) {
    return !absent.get(column);
  }

  public boolean hasAllColumns() {
    return absent.isEmpty();
  }

  public boolean isAltered(int column) {
    return altered.get(column);
  }

  public boolean hasAltered() {
    return !altered.isEmpty();
  }

  /// Returns whether any row may have values in shadow storage.
  public boolean usesShadowStorage() {
    return !absent.isEmpty() || !altered.isEmpty();
  }

  /// Returns whether a value must go to shadow storage because its column is absent or would
  /// convert it.
  public boolean needsShadowStorage(int column, SqlValue value) {
    return !hasColumn(column) || storages.get(column).alters(value);
  }

  /// Returns the columns that the local schema has.
  public List<String> presentColumns() {
    return IntStream.range(0, columns.size())
        .filter(this::hasColumn)
        .mapToObj(columns::get)
        .toList();
  }

  /// Returns an SQL expression for the normalized value of a key column.
  ///
  /// @param exact the expression for the column's value
  String normalizedKeySql(String key, String exact) {
    return normalizations.get(keys.indexOf(key)).normalize(exact);
  }

  /// Normalizes and packs the values of a key.
  public PackedKey normalizeKey(List<SqlValue> key) {
    return KeyNormalization.pack(normalizations, key);
  }

  public String clock() {
    return isPresent ? Names.clockOf(name) : Names.clockOfAbsent(id);
  }
}

package dev.verdigris.crr.tables;

import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/// A table whose rows are replicated.
///
/// Its clocks may speak of more than the schema has: of columns that only peers know, or that were
/// dropped here, and of whole tables. Those are *absent*; their values are kept in the attic, so
/// that they can be passed on, and be put in place when the schema has them again.
///
/// A column that the schema has may have another type where a value was written. Then the table
/// shows what its own type makes of the value, and the value itself, which is what replicas agree
/// on, is in the attic too. Such a column is *altered*. So is one that must have a value here and
/// need not have one there.
///
/// @param id names the table within this database
/// @param name unquoted. With the number of key columns it names the table on every node
/// @param keys the columns of the primary key, in its order
/// @param forms per key column, how its values name rows. A table that is absent has them as peers
///     write them
/// @param keyAffinities per key column
/// @param columns the columns that have cells: the others, generated ones left out, and those of
///     the key whose form leaves open how a row spells them. The position is the column's id, which
///     it keeps while the table is present
/// @param storages of the columns; those that are absent keep everything
/// @param originals how many of the columns were there when the table began to be replicated; those
///     after them have no clock in a row until they are written
/// @param isPresent whether the schema has it
/// @param absent the ids of the columns that the schema does not have; all, if it lacks the table
/// @param altered the ids of the others that may have values in the attic
/// @param firstLife the causal length of rows that have no clock before: 1, or above that of all
///     tombstones that any node may have forgotten
public record ReplicatedTable(
    int id,
    String name,
    List<String> keys,
    List<KeyNormalization> forms,
    List<Affinity> keyAffinities,
    List<String> columns,
    List<Storage> storages,
    int originals,
    boolean isPresent,
    BitSet absent,
    BitSet altered,
    long firstLife) {
  public ReplicatedTable {
    keys = List.copyOf(keys);
    forms = List.copyOf(forms);
    keyAffinities = List.copyOf(keyAffinities);
    columns = List.copyOf(columns);
    storages = List.copyOf(storages);
    absent = (BitSet) absent.clone();
    altered = (BitSet) altered.clone();
  }

  /// A copy: whoever gets it may change it.
  @Override
  public BitSet absent() {
    return (BitSet) absent.clone();
  }

  /// A copy: whoever gets it may change it.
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

  /// Whether anything of its rows may be in the attic.
  public boolean usesAttic() {
    return !absent.isEmpty() || !altered.isEmpty();
  }

  /// Whether a value belongs in the attic: there is no column for it here, or one that would make
  /// another value of it.
  public boolean isForAttic(int column, SqlValue value) {
    return !hasColumn(column) || storages.get(column).alters(value);
  }

  /// The columns that the schema has.
  public List<String> presentColumns() {
    return IntStream.range(0, columns.size())
        .filter(this::hasColumn)
        .mapToObj(columns::get)
        .toList();
  }

  /// In SQL: what a key column holds, as it names the row.
  ///
  /// @param exact the column's value where it is that itself
  String formOf(String key, String exact) {
    return forms.get(keys.indexOf(key)).of(exact);
  }

  /// The key that names the row of a key as it is spelled.
  public PackedKey nameOf(List<SqlValue> key) {
    var values = new ArrayList<SqlValue>(key);
    for (int i = 0; i < values.size(); i++) {
      if (values.get(i) instanceof SqlValue.Text(var utf8)) {
        values.set(i, new SqlValue.Text(forms.get(i).of(utf8)));
      }
    }
    return PackedKey.pack(values);
  }

  public String clock() {
    return isPresent ? Names.clockOf(name) : Names.clockOfAbsent(id);
  }
}

package dev.verdigris.crr.references;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.KeyNormalization;
import dev.verdigris.crr.tables.KeyTable;
import dev.verdigris.crr.tables.ReplicatedTable;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The queries for one foreign key. Unless noted, their parameters are the child's key.
///
/// The unary `+` removes the affinity of the child's column, so that values are compared with the
/// affinity and collation of the parent's key, as in SQLite's own check.
///
/// @param selectMissing selects a row's foreign key values if its parent is missing
/// @param selectAllMissing selects the key and foreign key values of every orphan
/// @param selectChildren selects the keys of the children of the parents in [KeyTable]
/// @param selectParent selects the referenced columns of the parent with the bound key
/// @param isOrphan the condition that the row with the bound key is an orphan
record ReferenceSql(
    String selectMissing,
    String selectAllMissing,
    String selectChildren,
    String selectParent,
    String isOrphan) {
  static ReferenceSql of(
      ReplicatedTable child, List<String> columns, ReplicatedTable parent, ParentKey key) {
    IntFunction<String> column = i -> "c." + quoted(columns.get(i));
    int count = columns.size();
    String isOrphan =
        join(i -> column.apply(i) + " IS NOT NULL", count, " AND ")
            + " AND NOT EXISTS(SELECT 1 FROM "
            + quoted(parent.name())
            + " p WHERE "
            + join(
                i -> "p." + quoted(key.columns().get(i)) + " = +" + column.apply(i), count, " AND ")
            + ")";
    String from = " FROM " + quoted(child.name()) + " c WHERE ";
    String keys = join(i -> "c." + quoted(child.keys().get(i)), child.keys().size(), ", ");
    String foreignKey = join(column, count, ", ");
    return new ReferenceSql(
        "SELECT " + foreignKey + from + keyIsBound(child) + " AND " + isOrphan,
        "SELECT " + keys + ", " + foreignKey + from + isOrphan,
        "SELECT "
            + keys
            + from
            + "("
            + join(i -> column.apply(i) + collation(key.normalizations().get(i)), count, ", ")
            + ") IN (SELECT "
            + join(KeyTable::column, count, ", ")
            + " FROM "
            + KeyTable.NAME
            + ")",
        "SELECT "
            + join(i -> quoted(key.columns().get(i)), count, ", ")
            + " FROM "
            + quoted(parent.name())
            + " WHERE "
            + keyIsBound(parent),
        keyIsBound(child)
            + " AND EXISTS(SELECT 1"
            + from
            + keyIsBound(child)
            + " AND "
            + isOrphan
            + ")");
  }

  private static String collation(KeyNormalization normalization) {
    return normalization == KeyNormalization.EXACT ? "" : " COLLATE " + normalization.name();
  }

  private static String keyIsBound(ReplicatedTable table) {
    return join(i -> quoted(table.keys().get(i)) + " = ?" + (i + 1), table.keys().size(), " AND ");
  }

  static String join(IntFunction<String> text, int count, String separator) {
    return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining(separator));
  }
}

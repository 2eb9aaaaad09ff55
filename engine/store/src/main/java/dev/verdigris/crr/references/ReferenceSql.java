package dev.verdigris.crr.references;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.tables.KeyNormalization;
import dev.verdigris.crr.tables.KeyTable;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableSql;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// What is asked about a reference. Parameters: the key of the child.
///
/// The unary `+` takes the affinity of the child's column away, so that its value is compared as
/// the parent's key is, and by its collation: as SQLite does when it checks a reference.
///
/// @param selectMissing what a row refers to, if that is not there
/// @param selectAllMissing the keys of all rows that refer to one that is not there, and to what
/// @param selectChildren the keys of those that refer to what [KeyTable] shows
/// @param selectParent whether a parent is there, whose key is bound
/// @param isOrphan a condition for the row whose key is bound
record ReferenceSql(
    String selectMissing,
    String selectAllMissing,
    String selectChildren,
    String selectParent,
    String isOrphan) {
  static ReferenceSql of(ReplicatedTable child, List<String> columns, ReplicatedTable parent) {
    IntFunction<String> column = i -> "c." + quoted(columns.get(i));
    int count = columns.size();
    String isOrphan =
        each(i -> column.apply(i) + " IS NOT NULL", count, " AND ")
            + " AND NOT EXISTS(SELECT 1 FROM "
            + quoted(parent.name())
            + " p WHERE "
            + each(
                i -> "p." + quoted(parent.keys().get(i)) + " = +" + column.apply(i), count, " AND ")
            + ")";
    String from = " FROM " + quoted(child.name()) + " c WHERE ";
    String keys = each(i -> "c." + quoted(child.keys().get(i)), child.keys().size(), ", ");
    String refersTo = each(column, count, ", ");
    return new ReferenceSql(
        "SELECT " + refersTo + from + keyIsBound(child) + " AND " + isOrphan,
        "SELECT " + keys + ", " + refersTo + from + isOrphan,
        "SELECT "
            + keys
            + from
            + "("
            + each(i -> column.apply(i) + collation(parent.forms().get(i)), count, ", ")
            + ") IN (SELECT "
            + each(KeyTable::column, count, ", ")
            + " FROM "
            + KeyTable.NAME
            + ")",
        new TableSql(parent).selectPresence(),
        keyIsBound(child)
            + " AND EXISTS(SELECT 1"
            + from
            + keyIsBound(child)
            + " AND "
            + isOrphan
            + ")");
  }

  private static String collation(KeyNormalization form) {
    return form == KeyNormalization.EXACT ? "" : " COLLATE " + form.name();
  }

  private static String keyIsBound(ReplicatedTable table) {
    return each(i -> quoted(table.keys().get(i)) + " = ?" + (i + 1), table.keys().size(), " AND ");
  }

  static String each(IntFunction<String> text, int count, String between) {
    return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining(between));
  }
}

package dev.verdigris.schema;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.Names;
import dev.verdigris.crr.tables.TableColumns;
import dev.verdigris.sqlite.Connection;
import java.util.stream.Collectors;

/// Gives a table the rows of its copy, by writing only what differs.
///
/// The client has copied what the table showed. A row that was hidden, and a value that its column
/// could not show, therefore differ although the client has not changed them. They are kept.
final class CopiedRows {
  /// Holds the rows that the table showed.
  private static final String SHOWN = Names.TABLE_PREFIX + "shown";

  private final Connection connection;
  private final String table;
  private final String copy;
  private final TableColumns before;
  private final TableColumns after;

  /// Call this before the table's definition changes. Both tables must have the same key.
  CopiedRows(Engine engine, String table, String copy) {
    this.connection = engine.sql().connection();
    this.table = quoted(table);
    this.copy = quoted(copy);
    this.before = TableColumns.of(engine.sql(), table);
    this.after = TableColumns.of(engine.sql(), copy);
    connection.exec(
        "CREATE TABLE %1$s AS SELECT %2$s FROM %3$s; CREATE INDEX %1$s_key ON %1$s(%4$s)"
            .formatted(
                SHOWN,
                Names.quotedList(before.all()),
                this.table,
                Names.quotedList(before.keys())));
  }

  /// Call this once the table has the copy's columns, and no constraints.
  void writeDifferences() {
    connection.exec(
        "DELETE FROM %s AS t WHERE NOT %s AND %s"
            .formatted(table, hasRow(copy, "true"), hasRow(SHOWN, "true")));
    after.columns().forEach(this::writeColumn);
    String columns = Names.quotedList(after.all());
    connection.exec(
        "INSERT INTO %s(%s) SELECT %s FROM %s t WHERE NOT %s"
            .formatted(table, columns, columns, copy, hasRow(table, "true")));
    connection.exec("DROP TABLE " + SHOWN);
  }

  private void writeColumn(String name) {
    String column = quoted(name);
    boolean isComparable =
        before.columns().contains(name) && before.affinity(name) == after.affinity(name);
    connection.exec(
        "UPDATE %s AS t SET %s = c.%s FROM %s c WHERE %s AND NOT %s AND NOT %s"
            .formatted(
                table,
                column,
                column,
                copy,
                hasSameKey("c"),
                isSame("t", "c", column),
                isComparable ? hasRow(SHOWN, isSame("r", "c", column)) : "false"));
  }

  /// Returns the condition that a table has a row `r` with the key of `t`, which meets a condition.
  private String hasRow(String other, String condition) {
    return "EXISTS (SELECT 1 FROM %s r WHERE %s AND %s)"
        .formatted(other, hasSameKey("r"), condition);
  }

  private String hasSameKey(String alias) {
    return after.keys().stream()
        .map(key -> "%1$s.%2$s = t.%2$s".formatted(alias, quoted(key)))
        .collect(Collectors.joining(" AND "));
  }

  private static String isSame(String one, String other, String column) {
    return "(%1$s.%3$s IS %2$s.%3$s COLLATE BINARY AND typeof(%1$s.%3$s) = typeof(%2$s.%3$s))"
        .formatted(one, other, column);
  }
}

package dev.verdigris.cli.load;

import dev.verdigris.client.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes multi-row `INSERT` statements. Names are quoted, and values are parameters.
///
/// @param conflictKey the columns that identify the row to update; empty for a plain insert
record InsertStatements(TargetTable table, List<Integer> conflictKey) {
  /// SQLite's limit on the parameters of a statement.
  private static final int PARAMETERS_MAX = 32_766;

  /// More parameters in a statement make it slower to compile, but no faster to run.
  private static final int PARAMETERS_PREFERRED = 1_000;

  /// A statement and the rows that it inserts.
  record Insert(Statement statement, List<Row> rows) {}

  /// Returns statements that insert the rows in order.
  List<Insert> of(List<Row> rows) {
    // Foreign keys are checked after each statement, and a row may reference a later one.
    int parameters = table.referencesItself() ? PARAMETERS_MAX : PARAMETERS_PREFERRED;
    return of(rows, Math.max(1, parameters / table.columns().size()));
  }

  List<Insert> of(List<Row> rows, int rowsPerStatement) {
    var inserts = new ArrayList<Insert>();
    String sql = "";
    List<Row> previous = List.of();
    for (int start = 0; start < rows.size(); ) {
      Row first = rows.get(start);
      int[] columns = IntStream.range(0, table.columns().size()).filter(first::has).toArray();
      int limit = Math.min(rows.size(), start + (columns.length == 0 ? 1 : rowsPerStatement));
      int end = start + 1;
      while (end < limit && rows.get(end).hasSameColumns(first)) {
        end++;
      }
      List<Row> group = rows.subList(start, end);
      if (group.size() != previous.size() || !first.hasSameColumns(previous.getFirst())) {
        sql = sql(IntStream.of(columns).boxed().toList(), group.size());
      }
      inserts.add(new Insert(new Statement(sql, parameters(group, columns)), group));
      previous = group;
      start = end;
    }
    return inserts;
  }

  private static List<@Nullable Object> parameters(List<Row> rows, int[] columns) {
    var parameters = new ArrayList<@Nullable Object>(rows.size() * columns.length);
    for (Row row : rows) {
      for (int column : columns) {
        parameters.add(row.parameter(column));
      }
    }
    return parameters;
  }

  private String sql(List<Integer> columns, int rows) {
    String insert = "INSERT INTO " + TargetTable.quoted(table.name());
    if (columns.isEmpty()) {
      return insert + " DEFAULT VALUES";
    }
    String row = "(" + String.join(",", Collections.nCopies(columns.size(), "?")) + ")";
    insert += " (" + list(columns) + ") VALUES " + String.join(",", Collections.nCopies(rows, row));
    if (conflictKey.isEmpty()) {
      return insert;
    }
    String assignments =
        columns.stream()
            .filter(column -> !conflictKey.contains(column) && !table.columns().get(column).isKey())
            .map(column -> name(column) + " = excluded." + name(column))
            .collect(Collectors.joining(", "));
    return insert
        + " ON CONFLICT ("
        + list(conflictKey)
        + ") DO "
        + (assignments.isEmpty() ? "NOTHING" : "UPDATE SET " + assignments);
  }

  private String list(List<Integer> columns) {
    return columns.stream().map(this::name).collect(Collectors.joining(", "));
  }

  private String name(int column) {
    return TargetTable.quoted(table.columns().get(column).name());
  }
}

package dev.verdigris.cli.input;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A table definition and the rows to load into it.
///
/// @param name the unquoted table name; it is quoted in all generated SQL
/// @param source a human-readable description of where the rows came from
/// @param columns the columns, including at least one key column and one other column
/// @param rows the rows, with one value per column; each is null or a `Long`, `Double` or `String`
public record Table(
    String name, String source, List<Column> columns, List<List<@Nullable Object>> rows) {
  public Table {
    columns = List.copyOf(columns);
    rows = Collections.unmodifiableList(new ArrayList<>(rows));
    if (columns.stream().noneMatch(Column::isKey) || columns.stream().allMatch(Column::isKey)) {
      throw new IllegalArgumentException(
          "a table needs a key column and a non-key column, but has " + columns);
    }
  }

  /// Returns a copy whose source description also states how the file was interpreted.
  Table withSourceNote(String note) {
    return new Table(name, source + ", " + note, columns, rows);
  }

  public String createSql() {
    return "CREATE TABLE "
        + quote(name)
        + " (\n"
        + join(
            columns,
            ",\n",
            column ->
                "    "
                    + quote(column.name())
                    + (column.type().isEmpty() ? "" : " " + column.type())
                    + (column.isKey() ? " NOT NULL" : ""))
        + ",\n    PRIMARY KEY ("
        + join(keys(), ", ", column -> quote(column.name()))
        + ")\n);\n";
  }

  /// Returns an `INSERT` statement whose parameters are the values of a row.
  public String insertSql() {
    return "INSERT INTO "
        + quote(name)
        + " ("
        + join(columns, ", ", column -> quote(column.name()))
        + ") VALUES ("
        + join(columns, ", ", _ -> "?")
        + ")";
  }

  /// Like [#insertSql], but updates the last column if the row already exists.
  public String upsertSql() {
    String last = quote(columns.getLast().name());
    return insertSql()
        + " ON CONFLICT ("
        + join(keys(), ", ", column -> quote(column.name()))
        + ") DO UPDATE SET "
        + last
        + " = excluded."
        + last;
  }

  /// Returns a `DELETE` statement whose parameters are the key values.
  public String deleteSql() {
    return "DELETE FROM " + quote(name) + " WHERE " + whereKey();
  }

  /// Returns the primary key values of `row`.
  public List<@Nullable Object> keyOf(List<@Nullable Object> row) {
    var key = new ArrayList<@Nullable Object>();
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).isKey()) {
        key.add(row.get(i));
      }
    }
    return key;
  }

  private List<Column> keys() {
    return columns.stream().filter(Column::isKey).toList();
  }

  private String whereKey() {
    return join(keys(), " AND ", column -> quote(column.name()) + " = ?");
  }

  private static String join(
      List<Column> columns, String separator, Function<Column, String> each) {
    return columns.stream().map(each).collect(Collectors.joining(separator));
  }

  private static String quote(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }
}

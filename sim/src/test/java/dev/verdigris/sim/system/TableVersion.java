package dev.verdigris.sim.system;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The table of [MigratedApplication] after one migration.
///
/// @param columns those besides the key `id`
/// @param creation the last migration that has created the table empty
record TableVersion(String name, List<Column> columns, int creation) {
  /// @param identity the application's own name for the column, which a rename does not change
  /// @param defaultValue in SQL; the default of `name` shows which migration has last rebuilt the table
  record Column(
      String identity, String name, String type, String constraints, String defaultValue) {
    Column renamed(String newName) {
      return new Column(identity, newName, type, constraints, defaultValue);
    }
  }

  String createAs(String tableName) {
    List<String> definitions =
        columns.stream()
            .map(column ->
                "%s %s%s DEFAULT %s"
                    .formatted(column.name, column.type, column.constraints, column.defaultValue))
            .toList();
    return "CREATE TABLE %s (id INTEGER PRIMARY KEY NOT NULL, %s)"
        .formatted(tableName, String.join(", ", definitions));
  }

  /// Returns the names of all columns, separated by commas.
  String columnList() {
    return "id, " + String.join(", ", columns.stream().map(Column::name).toList());
  }

  /// Returns the query whose result is [#description] if a node has this version of the table.
  String describingQuery() {
    return """
    SELECT concat_ws(' ', name, type, dflt_value) FROM pragma_table_info('%s') \
    WHERE name <> 'id' ORDER BY 1\
    """
        .formatted(name);
  }

  List<String> description() {
    return columns.stream()
        .map(column -> String.join(" ", column.name, column.type, column.defaultValue))
        .sorted()
        .toList();
  }

  TableVersion renamed(String newName) {
    return new TableVersion(newName, columns, creation);
  }

  TableVersion plus(Column column) {
    return new TableVersion(
        name, Stream.concat(columns.stream(), Stream.of(column)).toList(), creation);
  }

  TableVersion withoutLastColumn() {
    return new TableVersion(name, columns.subList(0, columns.size() - 1), creation);
  }

  TableVersion with(int index, Column column) {
    var changed = new ArrayList<>(columns);
    changed.set(index, column);
    return new TableVersion(name, List.copyOf(changed), creation);
  }
}

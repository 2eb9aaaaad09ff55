package dev.verdigris.postgres.catalog;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The staging tables from which `fill.sql` populates the catalogs.
final class Staging implements AutoCloseable {
  private static final List<String> TABLES =
      List.of(
          "namespace(oid, name)",
          "relation(oid, namespace, name, kind, tuples, definition)",
          "attribute(relation, number, name, type, modifier, required, value, generated, identity)",
          "sequence(oid, namespace, name, type, increment, relation, number, dependency, last)",
          "key(oid, relation, name, is_unique, is_primary, columns, sorted, options, expressions,"
              + " predicate, definition)",
          "constraint_(oid, relation, name, kind, columns, key, expression, definition)",
          "reference(constraint_, target, columns, sorted, on_update, on_delete, may_wait, waits)",
          "trigger_(oid, relation, name, type, condition, definition)",
          "view_source(view, relation)",
          "part(oid, number, definition)",
          "type_(oid, name)",
          "enum_(oid, array, namespace, name, definition)",
          "label(oid, type, position, name)");

  private final Connection connection;
  private final Map<String, Statement> inserts = new HashMap<>();

  Staging(Connection connection) {
    this.connection = connection;
    for (String table : TABLES) {
      connection.exec("CREATE TABLE " + table);
      String name = table.substring(0, table.indexOf('('));
      String parameters = "?, ".repeat(table.split(",").length - 1) + '?';
      inserts.put(name, connection.prepare("INSERT INTO " + name + " VALUES(" + parameters + ")"));
    }
  }

  /// Creates the indexes for lookups by relation. Call this before the tables are read.
  void createIndexes() {
    connection.exec(
        "CREATE INDEX attribute_ ON attribute(relation, number);"
            + " CREATE INDEX key_ ON key(relation);"
            + " CREATE INDEX constraint__ ON constraint_(relation, kind);"
            + " CREATE INDEX reference_ ON reference(target);"
            + " CREATE INDEX trigger__ ON trigger_(relation)");
  }

  /// @param values strings, numbers and booleans, one per column
  void add(String table, @Nullable Object... values) {
    Statement insert = inserts.get(table);
    if (insert == null) {
      throw new IllegalArgumentException(table);
    }
    for (int i = 0; i < values.length; i++) {
      bind(insert, i + 1, values[i]);
    }
    insert.run();
  }

  static void bind(Statement statement, int parameter, @Nullable Object value) {
    switch (value) {
      case null -> statement.bindNull(parameter);
      case Boolean flag -> statement.bindLong(parameter, flag ? 1 : 0);
      case Number number -> statement.bindLong(parameter, number.longValue());
      default -> statement.bindText(parameter, value.toString());
    }
  }

  /// Formats numbers as a JSON array, which is how the catalogs store arrays.
  static String array(Collection<? extends Number> numbers) {
    return numbers.toString().replace(" ", "");
  }

  @Override
  public void close() {
    inserts.values().forEach(Statement::close);
  }
}

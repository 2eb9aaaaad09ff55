package dev.verdigris.postgres.catalog;

import dev.verdigris.postgres.functions.SqlFunction;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.ScalarFunction;
import dev.verdigris.sqlite.Statement;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Registers catalog functions on a connection and runs their catalog queries.
///
/// The functions return the same result throughout a statement and have no side effects. They can
/// therefore define generated columns, and SQLite need not call them for every row.
record Functions(Connection connection) {
  private static final Set<FunctionFlag> DETERMINISTIC_FLAGS =
      EnumSet.of(FunctionFlag.DETERMINISTIC, FunctionFlag.INNOCUOUS);

  void add(String name, int arguments, SqlFunction body) {
    add(name, arguments, arguments, body);
  }

  void add(String name, int minArgs, int maxArgs, SqlFunction body) {
    add(name, minArgs, maxArgs, body.toFunction());
  }

  /// Registers a function for every argument count from `minArgs` to `maxArgs`.
  void add(String name, int minArgs, int maxArgs, ScalarFunction function) {
    for (int count = minArgs; count <= maxArgs; count++) {
      connection.createFunction(name, count, DETERMINISTIC_FLAGS, function);
    }
  }

  void constant(String name, int arguments, @Nullable Object value) {
    add(name, arguments, _ -> value);
  }

  void alwaysNull(List<String> names, int minArgs, int maxArgs) {
    names.forEach(name -> add(name, minArgs, maxArgs, _ -> null));
  }

  /// Returns the first value of a query's first row.
  ///
  /// @param sql a query on `pg_catalog`, with one parameter per element of `values`
  /// @return null if there is no row
  @Nullable String text(String sql, @Nullable Object... values) {
    try (Statement row = connection.cached(sql)) {
      for (int i = 0; i < values.length; i++) {
        Staging.bind(row, i + 1, values[i]);
      }
      return row.step() ? row.columnText(0) : null;
    }
  }

  /// Like [#text], for an integer result.
  @Nullable Long number(String sql, @Nullable Object... values) {
    String text = text(sql, values);
    return text == null ? null : Long.valueOf(text);
  }
}

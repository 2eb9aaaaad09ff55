package dev.verdigris.postgres.catalog;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.ScalarFunction;
import dev.verdigris.sqlite.Statement;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Adds functions to a connection, and asks its catalogs for them.
///
/// They tell the same all through a statement and do nothing: so columns may be computed by them,
/// and SQLite need not call them for each row.
record Functions(Connection connection) {
  private static final Set<FunctionFlag> STEADY =
      EnumSet.of(FunctionFlag.DETERMINISTIC, FunctionFlag.INNOCUOUS);

  void add(String name, int arguments, ScalarFunction function) {
    connection.createFunction(name, arguments, STEADY, function);
  }

  /// One that may have any number of arguments from `least` to `most`.
  void add(String name, int least, int most, ScalarFunction function) {
    for (int count = least; count <= most; count++) {
      add(name, count, function);
    }
  }

  void constant(String name, int arguments, @Nullable String value) {
    add(name, arguments, (_, result) -> result.setText(value));
  }

  void constant(String name, int arguments, long value) {
    add(name, arguments, (_, result) -> result.setLong(value));
  }

  void nothing(List<String> names, int least, int most) {
    names.forEach(name -> add(name, least, most, (_, result) -> result.setNull()));
  }

  /// The first value of the first row.
  ///
  /// @param sql over `pg_catalog`, with parameters for `values`
  /// @return null if there is none
  @Nullable String text(String sql, @Nullable Object... values) {
    try (Statement row = connection.cached(sql)) {
      for (int i = 0; i < values.length; i++) {
        Staging.bind(row, i + 1, values[i]);
      }
      return row.step() ? row.columnText(0) : null;
    }
  }

  /// As [#text].
  @Nullable Long number(String sql, @Nullable Object... values) {
    String text = text(sql, values);
    return text == null ? null : Long.valueOf(text);
  }
}

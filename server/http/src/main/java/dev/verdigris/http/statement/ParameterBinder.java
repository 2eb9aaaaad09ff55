package dev.verdigris.http.statement;

import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.http.statement.SqlStatement.NamedValue;
import dev.verdigris.http.statement.SqlStatement.Parameters;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.List;

/// Binds parameter values to a prepared statement.
public final class ParameterBinder {
  private ParameterBinder() {}

  /// Binds all parameters. The number of positional values must equal the number of parameters.
  /// Each named value must match a parameter, and a named parameter without a value is NULL.
  ///
  /// @throws SqlFailureException if the values do not match the parameters
  public static void bind(Statement statement, SqlStatement request) {
    var arrays = new ByteArrays(statement, request);
    switch (request.parameters()) {
      case Parameters.Positional(var values) -> bindPositional(statement, values, arrays);
      case Parameters.Named(var values) -> bindNamed(statement, values, arrays);
    }
  }

  private static void bindPositional(
      Statement statement, List<SqlValue> values, ByteArrays arrays) {
    int needed = statement.parameterCount();
    if (values.size() != needed) {
      int got = Math.min(values.size(), needed + 1); // Corrosion stops counting at this point.
      throw SqlFailureException.parameters(
          "Wrong number of parameters passed to query. Got " + got + ", needed " + needed);
    }
    for (int i = 0; i < needed; i++) {
      SqlValues.bind(statement, i + 1, arrays.resolve(i + 1, values.get(i)));
    }
  }

  private static void bindNamed(Statement statement, List<NamedValue> values, ByteArrays arrays) {
    for (NamedValue named : values) {
      int parameter = index(statement, named.name());
      if (parameter == 0) {
        throw SqlFailureException.parameters("Invalid parameter name: " + named.name());
      }
      SqlValues.bind(statement, parameter, arrays.resolve(parameter, named.value()));
    }
  }

  /// Returns the index of the named parameter, or 0 if the statement has no such parameter.
  static int index(Statement statement, String name) {
    return name.indexOf('\0') >= 0 ? 0 : statement.parameterIndex(name);
  }
}

package dev.verdigris.http.statement;

import dev.verdigris.model.SqlValue;
import java.util.List;

/// One statement of a request, with its parameter values.
public record SqlStatement(String sql, Parameters parameters) {
  /// The parameter values of a statement.
  sealed interface Parameters {
    /// Values for `?` parameters, in index order.
    record Positional(List<SqlValue> values) implements Parameters {}

    /// Values for named parameters. The names include their prefix.
    record Named(List<NamedValue> values) implements Parameters {}
  }

  /// @param name the name with its prefix, such as `:id`, `@id` or `$id`
  record NamedValue(String name, SqlValue value) {}

  static final Parameters NO_PARAMETERS = new Parameters.Positional(List.of());
}

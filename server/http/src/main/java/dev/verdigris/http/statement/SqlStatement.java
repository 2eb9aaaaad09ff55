package dev.verdigris.http.statement;

import dev.verdigris.model.SqlValue;
import java.util.List;
import java.util.Set;

/// One statement of a request, with its parameter values.
///
/// @param taggedBlobs the values, by identity, that were sent as `$blob`, and so cannot be lists
public record SqlStatement(String sql, Parameters parameters, Set<SqlValue> taggedBlobs) {
  SqlStatement(String sql, Parameters parameters) {
    this(sql, parameters, Set.of());
  }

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

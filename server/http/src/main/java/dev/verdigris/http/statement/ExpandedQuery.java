package dev.verdigris.http.statement;

import dev.verdigris.http.statement.SqlStatement.NamedValue;
import dev.verdigris.http.statement.SqlStatement.Parameters;
import dev.verdigris.live.ParameterExpander;
import dev.verdigris.sqlite.Statement;

/// Expands the text of a live query with the parameters of an HTTP request.
public final class ExpandedQuery {

  private ExpandedQuery() {}

  /// Expands the statement as leniently as Corrosion does: a parameter without a value is NULL, and
  /// unknown names are ignored.
  ///
  /// @throws dev.verdigris.sqlite.SqliteException if there are more values than parameters
  public static String of(Statement statement, SqlStatement request) {
    var query = new ParameterExpander(statement);
    var arrays = new ByteArrays(statement, request);
    switch (request.parameters()) {
      case Parameters.Positional(var values) -> {
        for (int i = 0; i < values.size(); i++) {
          query.put(i + 1, arrays.resolve(i + 1, values.get(i)));
        }
      }
      case Parameters.Named(var values) -> {
        for (NamedValue named : values) {
          int parameter = ParameterBinder.index(statement, named.name());
          if (parameter != 0) {
            query.put(parameter, arrays.resolve(parameter, named.value()));
          }
        }
      }
    }
    return query.text();
  }
}

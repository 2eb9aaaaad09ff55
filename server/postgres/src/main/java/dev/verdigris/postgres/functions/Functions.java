package dev.verdigris.postgres.functions;

import dev.verdigris.sqlite.Connection;

/// Registers all functions of this package.
public final class Functions {
  private Functions() {}

  /// Registers the functions on a connection. Call once per connection.
  public static void register(Connection connection) {
    var functions = new Registrar(connection);
    Casts.add(functions);
    StringFunctions.add(functions);
    Patterns.add(functions);
    ArrayFunctions.add(functions);
    JsonbFunctions.add(functions);
    DateTimeFunctions.add(functions);
    Formats.add(functions);
    TypedFunctions.register(connection);
    connection.createTableFunction("pg_rows", new Rows());
  }
}

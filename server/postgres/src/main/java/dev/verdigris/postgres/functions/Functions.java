package dev.verdigris.postgres.functions;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.HeapReservation;
import dev.verdigris.store.StatementRegistry;

/// Registers all functions of this package.
public final class Functions {
  private Functions() {}

  /// Registers the functions without a memory limit, on a connection that runs no client's SQL.
  public static void register(Connection connection) {
    register(connection, new FunctionMemory(null));
  }

  /// Registers the functions on a connection. Call once per connection.
  ///
  /// @param registry whose memory budget the functions use
  public static void register(Connection connection, StatementRegistry registry) {
    register(connection, new FunctionMemory(new HeapReservation(registry)));
  }

  private static void register(Connection connection, FunctionMemory memory) {
    var functions = new Registrar(connection, memory);
    Casts.add(functions);
    StringFunctions.add(functions);
    Patterns.add(functions);
    ArrayFunctions.add(functions);
    JsonbFunctions.add(functions);
    DateTimeFunctions.add(functions);
    Formats.add(functions);
    RowCheckFunctions.register(connection, functions);
    TypedFunctions.register(connection, memory);
    connection.createTableFunction("pg_rows", new Rows(memory));
  }
}

package dev.verdigris.postgres.functions;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.ScalarFunction;
import java.util.EnumSet;
import java.util.Set;

/// Registers functions on a connection.
record Registrar(Connection connection, FunctionMemory memory) {
  private static final int ANY_NUMBER = -1;
  private static final Set<FunctionFlag> DETERMINISTIC_FLAGS =
      EnumSet.of(FunctionFlag.DETERMINISTIC, FunctionFlag.INNOCUOUS);

  void strict(String name, int arguments, SqlFunction body) {
    strict(name, arguments, arguments, body);
  }

  void strict(String name, int minArgs, int maxArgs, SqlFunction body) {
    strict(name, minArgs, maxArgs, body.toFunction());
  }

  /// Registers a strict function, which returns NULL if any argument is NULL.
  ///
  /// @param minArgs the minimum number of arguments
  void strict(String name, int minArgs, int maxArgs, ScalarFunction function) {
    ScalarFunction limited = memory.limit(name, function);
    for (int count = minArgs; count <= maxArgs; count++) {
      connection.createFunction(
          name,
          count,
          DETERMINISTIC_FLAGS,
          (arguments, result) -> {
            if (!hasNull(arguments)) {
              limited.call(arguments, result);
            }
          });
    }
  }

  private static boolean hasNull(Arguments arguments) {
    for (int i = 0; i < arguments.count(); i++) {
      if (arguments.isNull(i)) {
        return true;
      }
    }
    return false;
  }

  /// Registers a function that accepts NULL and any number of arguments.
  void nonStrict(String name, ScalarFunction function) {
    connection.createFunction(name, ANY_NUMBER, DETERMINISTIC_FLAGS, memory.limit(name, function));
  }

  void nonStrict(String name, SqlFunction body) {
    nonStrict(name, body.toFunction());
  }

  /// Registers a function that may return a different result on each call.
  void nonDeterministic(String name, SqlFunction body) {
    connection.createFunction(name, 0, EnumSet.of(FunctionFlag.INNOCUOUS), body.toFunction());
  }

  static String string(Arguments arguments, int index) {
    return String.valueOf(arguments.textAt(index));
  }
}

package dev.verdigris.postgres.functions;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.ScalarFunction;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Registers functions on a connection.
record Registrar(Connection connection, FunctionMemory memory) {
  private static final int ANY_NUMBER = -1;
  private static final Set<FunctionFlag> DETERMINISTIC_FLAGS =
      EnumSet.of(FunctionFlag.DETERMINISTIC, FunctionFlag.INNOCUOUS);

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

  /// Registers a function that may return a different result on each call.
  void nonDeterministic(String name, ScalarFunction function) {
    connection.createFunction(name, 0, EnumSet.of(FunctionFlag.INNOCUOUS), function);
  }

  /// A function that returns a string.
  @FunctionalInterface
  interface TextFunction {
    @Nullable String apply(String text, Arguments arguments);
  }

  /// Registers a strict function that receives its first argument as a string.
  void text(String name, int minArgs, int maxArgs, TextFunction function) {
    strict(
        name,
        minArgs,
        maxArgs,
        (arguments, result) -> result.setText(function.apply(string(arguments, 0), arguments)));
  }

  static String string(Arguments arguments, int index) {
    return String.valueOf(arguments.textAt(index));
  }

  static void put(FunctionResult result, boolean value) {
    result.setLong(value ? 1 : 0);
  }
}

package dev.verdigris.postgres.functions;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.ScalarFunction;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Adds functions to a connection.
record Registrar(Connection connection) {
  private static final int ANY_NUMBER = -1;
  private static final Set<FunctionFlag> STEADY =
      EnumSet.of(FunctionFlag.DETERMINISTIC, FunctionFlag.INNOCUOUS);

  /// Gives NULL if an argument is NULL, as most functions do.
  ///
  /// @param least arguments it takes
  void strict(String name, int least, int most, ScalarFunction function) {
    for (int count = least; count <= most; count++) {
      connection.createFunction(
          name,
          count,
          STEADY,
          (arguments, result) -> {
            if (!hasNull(arguments)) {
              function.call(arguments, result);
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

  /// Takes NULL as any other value, and any number of arguments.
  void lenient(String name, ScalarFunction function) {
    connection.createFunction(name, ANY_NUMBER, STEADY, function);
  }

  /// May give another result each time.
  void changing(String name, ScalarFunction function) {
    connection.createFunction(name, 0, EnumSet.of(FunctionFlag.INNOCUOUS), function);
  }

  /// Makes a text of texts.
  @FunctionalInterface
  interface TextFunction {
    @Nullable String apply(String text, Arguments arguments);
  }

  /// Is given the first argument as text.
  void text(String name, int least, int most, TextFunction function) {
    strict(
        name,
        least,
        most,
        (arguments, result) -> result.setText(function.apply(string(arguments, 0), arguments)));
  }

  static String string(Arguments arguments, int index) {
    return String.valueOf(arguments.textAt(index));
  }

  static void put(FunctionResult result, boolean value) {
    result.setLong(value ? 1 : 0);
  }
}

package dev.verdigris.postgres.functions;

import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.ScalarFunction;
import org.jspecify.annotations.Nullable;

/// A SQL function that returns its result: null, a `Boolean`, `Integer`, `Long`, `Double`, `String` or `byte[]`.
@FunctionalInterface
public interface SqlFunction {
  @Nullable Object apply(Arguments arguments);

  default ScalarFunction toFunction() {
    return (arguments, result) -> {
      switch (apply(arguments)) {
        case null -> result.setNull();
        case Boolean flag -> result.setLong(flag ? 1 : 0);
        case Double real -> result.setDouble(real);
        case Number integer -> result.setLong(integer.longValue());
        case byte[] bytes -> result.setBlob(bytes);
        case Object text -> result.setText((String) text);
      }
    };
  }
}

package dev.verdigris.bench.harness;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds the JSON objects of reports.
public final class Json {
  private Json() {}

  /// Returns an object with the given properties in their order. It omits those that are null.
  ///
  /// @param namesAndValues a name, its value, the next name, and so on
  public static Map<String, Object> object(@Nullable Object... namesAndValues) {
    var object = new LinkedHashMap<String, Object>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      Object value = namesAndValues[i + 1];
      if (value != null) {
        object.put(String.valueOf(namesAndValues[i]), value);
      }
    }
    return object;
  }
}

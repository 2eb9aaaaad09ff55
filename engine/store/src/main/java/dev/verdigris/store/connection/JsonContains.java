package dev.verdigris.store.connection;

import dev.verdigris.json.JsonText;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.FunctionResult;
import dev.verdigris.sqlite.ScalarFunction;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// `corro_json_contains(selector, value)` returns whether every key of the JSON object `selector`
/// exists in `value` with a value that recursively contains the selector's. Non-objects must be
/// equal, and numbers must also have the same type: `1` does not equal `1.0`. Invalid JSON fails
/// the statement. A NULL argument returns NULL.
final class JsonContains implements ScalarFunction {
  @Override
  public void call(Arguments arguments, FunctionResult result) {
    String selector = arguments.textAt(0);
    String value = arguments.textAt(1);
    if (selector == null || value == null) {
      return;
    }
    result.setLong(contains(JsonText.parse(selector), JsonText.parse(value)) ? 1 : 0);
  }

  private static boolean contains(@Nullable Object selector, @Nullable Object value) {
    if (!(selector instanceof Map<?, ?> expected) || !(value instanceof Map<?, ?> actual)) {
      return Objects.equals(selector, value);
    }
    for (Map.Entry<?, ?> entry : expected.entrySet()) {
      if (!actual.containsKey(entry.getKey())
          || !contains(entry.getValue(), actual.get(entry.getKey()))) {
        return false;
      }
    }
    return true;
  }
}

package dev.verdigris.postgres.functions;

import static dev.verdigris.postgres.functions.Registrar.string;

import dev.verdigris.json.JsonText;
import dev.verdigris.sqlite.Arguments;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The `jsonb` functions and operators that have no equivalent in SQLite.
final class JsonbFunctions {
  private JsonbFunctions() {}

  static void add(Registrar functions) {
    functions.strict("pg_contains", 2, a -> contains(document(a, 0), document(a, 1)));
    functions.strict("pg_has_key", 2, a -> hasKey(document(a, 0), string(a, 1)));
    functions.strict("pg_path", 2, a -> lookUp(a, Json::text));
    functions.strict(
        "pg_path_text",
        2,
        a ->
            lookUp(
                a,
                value ->
                    value == null || value instanceof String ? (String) value : Json.text(value)));
    functions.strict("pg_json_concat", 2, a -> Json.text(joined(document(a, 0), document(a, 1))));
    functions.strict("pg_json_remove", 2, JsonbFunctions::remove);
    functions.strict("pg_json_set", 3, 4, JsonbFunctions::setPath);
    functions.strict("pg_json_elements", 1, a -> elements(document(a, 0)));
    functions.strict(
        "pg_json_keys",
        1,
        a ->
            Json.text(
                document(a, 0) instanceof Map<?, ?> members
                    ? List.copyOf(members.keySet())
                    : List.of()));
    functions.strict("pg_json_typeof", 1, a -> JsonOperators.typeName(document(a, 0)));
  }

  private static String setPath(Arguments arguments) {
    boolean create = arguments.count() < 4 || arguments.longAt(3) != 0;
    return Json.text(
        set(document(arguments, 0), path(arguments), 0, document(arguments, 2), create));
  }

  private static String elements(@Nullable Object document) {
    if (!(document instanceof List<?> elements)) {
      throw new IllegalArgumentException("cannot extract elements from a scalar");
    }
    return Json.text(elements.stream().map(Json::text).toList());
  }

  /// Parses an argument as JSON. A PostgreSQL array literal is accepted too.
  private static @Nullable Object document(Arguments arguments, int index) {
    String text = string(arguments, index);
    try {
      return JsonText.parse(text);
    } catch (IllegalArgumentException e) {
      if (text.startsWith("{")) {
        return Json.array(text);
      }
      throw e;
    }
  }

  private static boolean contains(@Nullable Object container, @Nullable Object part) {
    if (container instanceof Map<?, ?> members && part instanceof Map<?, ?> wanted) {
      return wanted.entrySet().stream()
          .allMatch(member ->
              members.containsKey(member.getKey())
                  && contains(members.get(member.getKey()), member.getValue()));
    }
    if (container instanceof List<?> elements) {
      List<?> wanted = part instanceof List<?> list ? list : java.util.Arrays.asList(part);
      return wanted.stream()
          .allMatch(one -> elements.stream().anyMatch(element -> contains(element, one)));
    }
    return ArrayFunctions.areEqual(container, part);
  }

  private static boolean hasKey(@Nullable Object document, String key) {
    return document instanceof Map<?, ?> members
        ? members.containsKey(key)
        : document instanceof List<?> elements ? elements.contains(key) : key.equals(document);
  }

  // Paths, such as `{a,0,b}`.

  private static List<String> path(Arguments arguments) {
    return Json.array(arguments, 1).stream().map(String::valueOf).toList();
  }

  /// Prints the value at a path, or returns null if there is none.
  private static @Nullable String lookUp(
      Arguments arguments, Function<@Nullable Object, @Nullable String> printer) {
    Object value = document(arguments, 0);
    for (String step : path(arguments)) {
      if (value instanceof Map<?, ?> members && members.containsKey(step)) {
        value = members.get(step);
      } else if (value instanceof List<?> elements && index(step, elements) >= 0) {
        value = elements.get(index(step, elements));
      } else {
        return null;
      }
    }
    return printer.apply(value);
  }

  /// Resolves an array index. A negative index counts from the end.
  ///
  /// @return -1 if there is no such element
  private static int index(String step, List<?> elements) {
    if (!step.matches("-?\\d{1,9}")) {
      return -1;
    }
    int index = Integer.parseInt(step);
    int position = index < 0 ? elements.size() + index : index;
    return position < elements.size() ? position : -1;
  }

  private static @Nullable Object set(
      @Nullable Object document,
      List<String> path,
      int depth,
      @Nullable Object value,
      boolean create) {
    if (depth == path.size()) {
      return value;
    }
    String step = path.get(depth);
    boolean last = depth == path.size() - 1;
    if (document instanceof Map<?, ?> members) {
      var changed = new LinkedHashMap<Object, @Nullable Object>(members);
      if (members.containsKey(step) || last && create) {
        changed.put(step, set(members.get(step), path, depth + 1, value, create));
      }
      return changed;
    }
    if (document instanceof List<?> elements) {
      var changed = new ArrayList<@Nullable Object>(elements);
      int index = index(step, elements);
      if (index >= 0) {
        changed.set(index, set(elements.get(index), path, depth + 1, value, create));
      } else if (last && create) {
        changed.add(step.startsWith("-") ? 0 : elements.size(), value);
      }
      return changed;
    }
    return document;
  }

  // Modifications.

  /// Implements `a || b`: merges objects and concatenates arrays.
  private static @Nullable Object joined(@Nullable Object left, @Nullable Object right) {
    if (left instanceof Map<?, ?> members && right instanceof Map<?, ?> more) {
      var all = new LinkedHashMap<Object, @Nullable Object>(members);
      all.putAll(more);
      return all;
    }
    var all = new ArrayList<@Nullable Object>();
    for (Object part : java.util.Arrays.asList(left, right)) {
      if (part instanceof List<?> elements) {
        all.addAll(elements);
      } else {
        all.add(part);
      }
    }
    return all;
  }

  /// Implements `a - 'key'`, `a - '{key,other}'` and `a - 1`.
  private static String remove(Arguments arguments) {
    Object document = document(arguments, 0);
    String key = string(arguments, 1);
    List<String> keys =
        key.startsWith("[") || key.startsWith("{")
            ? Json.array(key).stream().map(String::valueOf).toList()
            : List.of(key);
    if (document instanceof Map<?, ?> members) {
      var remaining = new LinkedHashMap<Object, @Nullable Object>(members);
      keys.forEach(remaining::remove);
      return Json.text(remaining);
    } else if (document instanceof List<?> elements) {
      var remaining = new ArrayList<@Nullable Object>(elements);
      if (StringFunctions.isNumber(arguments, 1)) {
        int index = index(key, elements);
        if (index >= 0) {
          remaining.remove(index);
        }
      } else {
        remaining.removeIf(element -> element instanceof String text && keys.contains(text));
      }
      return Json.text(remaining);
    } else {
      throw new IllegalArgumentException("cannot delete from scalar");
    }
  }
}

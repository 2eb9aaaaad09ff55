package dev.verdigris.postgres.functions;

import dev.verdigris.postgres.sql.typesystem.SqlType.Kind;
import dev.verdigris.postgres.types.JsonValues;
import dev.verdigris.postgres.types.TextValues;
import dev.verdigris.postgres.types.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The operators and functions that read and change `json` and `jsonb`.
///
/// Sources: postgresql.org/docs/current/functions-json.html.
final class JsonOperators {
  private static final Pattern INDEX = Pattern.compile("\\s*[+-]?\\d{1,9}");

  private JsonOperators() {}

  static void addTo(FunctionTable table) {
    for (String type : List.of("json", "jsonb")) {
      addReaders(table, type);
    }
    table.strict("@>(jsonb,jsonb) bool", a -> containsAtTop(a.get(0), a.get(1)));
    table.strict("<@(jsonb,jsonb) bool", a -> containsAtTop(a.get(1), a.get(0)));
    table.strict("?(jsonb,text) bool", a -> hasKey(a.get(0), a.text(1)));
    table.strict("jsonb_exists(jsonb,text) bool", a -> hasKey(a.get(0), a.text(1)));
    table.strict(
        "?|(jsonb,text[]) bool",
        a -> a.list(1).stream().anyMatch(key -> key != null && hasKey(a.get(0), key)));
    table.strict(
        "?&(jsonb,text[]) bool",
        a -> a.list(1).stream().allMatch(key -> key == null || hasKey(a.get(0), key)));
    table.strict("||(jsonb,jsonb) jsonb", a -> concatenate(a.get(0), a.get(1)));
    table.strict("-(jsonb,text) jsonb", a -> withoutKeys(a.get(0), List.of(a.text(1))));
    table.strict("-(jsonb,text[]) jsonb", a -> withoutKeys(a.get(0), a.list(1)));
    table.strict(
        "-(jsonb,int4) jsonb",
        a -> {
          require(
              a.get(0) instanceof List<?>,
              "cannot delete from " + typeName(a.get(0)) + " using an integer index");
          return change(a.get(0), List.of(Long.toString(a.integer(1))), null, false);
        });
    table.strict("#-(jsonb,text[]) jsonb", a -> changeAtTop(a, null, false));
    table.strict("jsonb_set(jsonb,text[],jsonb) jsonb", a -> changeAtTop(a, a.get(2), true));
    table.strict(
        "jsonb_set(jsonb,text[],jsonb,bool) jsonb", a -> changeAtTop(a, a.get(2), a.bool(3)));
    table.strict("jsonb_strip_nulls(jsonb) jsonb", a -> withoutNulls(a.get(0)));
    table.strict("jsonb_pretty(jsonb) text", a -> pretty(a.get(0), "\n"));
  }

  /// Adds the functions that both types have. They work on the text, which for `json` is unchanged.
  private static void addReaders(FunctionTable table, String type) {
    for (String key : List.of("text", "int4")) {
      table.strict("->(" + type + "," + key + ") " + type, a -> asJson(child(a)));
      table.strict("->>(" + type + "," + key + ") text", a -> asText(child(a)));
    }
    table.forTypes(type, "#>(T,text[]) T", a -> asJson(atPath(a, a.list(1))));
    table.forTypes(type, "#>>(T,text[]) text", a -> asText(atPath(a, a.list(1))));
    table.forTypes(
        type,
        "T_extract_path(T,text...) T",
        a -> asJson(atPath(a, a.values().subList(1, a.count()))));
    table.forTypes(
        type,
        "T_extract_path_text(T,text...) text",
        a -> asText(atPath(a, a.values().subList(1, a.count()))));
    table.forTypes(type, "T_typeof(T) text", a -> typeName(JsonValues.parse(text(a))));
    table.forTypes(type, "T_array_length(T) int4", a -> members(a, '[').size());
    table.set("T_array_elements(T) T[]".replace("T", type), JsonOperators::elements);
    table.set("T_array_elements_text(T) text[]".replace("T", type), a -> texts(members(a, '[')));
    table.set(
        "T_object_keys(T) text[]".replace("T", type),
        a -> members(a, '{').stream().map(JsonValues.Member::key).toList());
    table.set("$values(T) T[]".replace("T", type), a -> values(a, members(a, '{')));
    table.set("$values_text(T) text[]".replace("T", type), a -> texts(members(a, '{')));
  }

  private static String text(Operands a) {
    return Objects.requireNonNull(a.output(0)).strip();
  }

  private static List<JsonValues.Member> members(Operands a, char bracket) {
    String json = text(a);
    require(
        json.charAt(0) == bracket,
        a.spec().name() + " requires a JSON " + (bracket == '[' ? "array" : "object"));
    return JsonValues.members(json);
  }

  private static List<Object> elements(Operands a) {
    return values(a, members(a, '['));
  }

  private static List<Object> values(Operands a, List<JsonValues.Member> members) {
    return members.stream()
        .map(member -> a.type(0).is(Kind.JSONB) ? JsonValues.parse(member.json()) : member.json())
        .toList();
  }

  private static List<@Nullable String> texts(List<JsonValues.Member> members) {
    var texts = new ArrayList<@Nullable String>();
    members.forEach(member -> texts.add(asText(member.json())));
    return texts;
  }

  private static @Nullable Value asJson(@Nullable String json) {
    return json == null ? null : TextValues.text(json);
  }

  private static @Nullable String asText(@Nullable String json) {
    if (json == null || json.equals("null")) {
      return null;
    }
    return json.startsWith("\"") ? (String) JsonValues.parse(json) : json;
  }

  private static @Nullable String child(Operands a) {
    String json = text(a);
    boolean isIndex = a.get(1) instanceof Long;
    if (isIndex && a.type(0).is(Kind.JSONB) && !isContainer(a.get(0))) {
      json = '[' + json + ']'; // jsonb stores a scalar as an array of one element
    }
    return json.charAt(0) == (isIndex ? '[' : '{') ? child(json, a.get(1).toString()) : null;
  }

  private static @Nullable String child(String json, String step) {
    List<JsonValues.Member> members = JsonValues.members(json);
    if (json.charAt(0) == '{') { // the last of several equal keys counts
      return members.reversed().stream()
          .filter(member -> member.key().equals(step))
          .map(JsonValues.Member::json)
          .findFirst()
          .orElse(null);
    }
    int index = INDEX.matcher(step).matches() ? index(step, members.size()) : -1;
    return index >= 0 && index < members.size() ? members.get(index).json() : null;
  }

  private static int index(String step, int size) {
    int index = Integer.parseInt(step.strip());
    return index < 0 ? size + index : index;
  }

  private static @Nullable String atPath(Operands a, List<?> path) {
    String json = text(a);
    for (Object step : path) {
      json = json == null || step == null ? null : child(json, step.toString());
    }
    return json;
  }

  static String typeName(@Nullable Object value) {
    return switch (value) {
      case Map<?, ?> _ -> "object";
      case List<?> _ -> "array";
      case String _ -> "string";
      case Number _ -> "number";
      case Boolean _ -> "boolean";
      case null, default -> "null";
    };
  }

  private static boolean isContainer(Object value) {
    return value instanceof Map<?, ?> || value instanceof List<?>;
  }

  /// Only at the top level does an array contain a scalar.
  private static boolean containsAtTop(Object container, Object part) {
    return contains(
        container, container instanceof List<?> && !isContainer(part) ? List.of(part) : part);
  }

  private static boolean contains(@Nullable Object container, Object part) {
    if (container instanceof Map<?, ?> members && part instanceof Map<?, ?> wanted) {
      return wanted.entrySet().stream()
          .allMatch(member -> contains(members.get(member.getKey()), member.getValue()));
    }
    if (container instanceof List<?> elements && part instanceof List<?> wanted) {
      return wanted.stream()
          .allMatch(one -> elements.stream().anyMatch(each -> contains(each, one)));
    }
    return container != null && ValueOrder.compareJson(container, part) == 0;
  }

  private static boolean hasKey(Object document, Object key) {
    return document instanceof Map<?, ?> members
        ? members.containsKey(key)
        : asList(document).contains(key);
  }

  private static List<?> asList(Object value) {
    return value instanceof List<?> elements ? elements : List.of(value);
  }

  private static Map<String, Object> copy(Map<?, ?> members) {
    var copy = new TreeMap<String, Object>(JsonValues.KEY_ORDER);
    members.forEach((key, value) -> copy.put(String.valueOf(key), value));
    return copy;
  }

  private static Object concatenate(Object left, Object right) {
    if (left instanceof Map<?, ?> members && right instanceof Map<?, ?> more) {
      Map<String, Object> all = copy(members);
      all.putAll(copy(more));
      return all;
    }
    return Stream.concat(asList(left).stream(), asList(right).stream()).toList();
  }

  private static Object withoutKeys(Object document, List<?> keys) {
    require(isContainer(document), "cannot delete from scalar");
    if (document instanceof Map<?, ?> members) {
      Map<String, Object> remaining = copy(members);
      remaining.keySet().removeIf(keys::contains);
      return remaining;
    }
    return asList(document).stream().filter(element -> !keys.contains(element)).toList();
  }

  private static Object changeAtTop(Operands a, @Nullable Object value, boolean creates) {
    require(isContainer(a.get(0)), "cannot change a path in a scalar");
    boolean isEmpty = a.get(0).equals(List.of()) || a.get(0).equals(Map.of());
    return a.list(1).isEmpty() || isEmpty && !creates
        ? a.get(0)
        : change(a.get(0), a.list(1), value, creates);
  }

  /// Replaces the value at a path, or removes it if `value` is null.
  private static Object change(
      Object document, List<?> path, @Nullable Object value, boolean creates) {
    if (!(path.getFirst() instanceof String step)) {
      throw TextValues.error("22004", "a path element is null");
    }
    List<?> rest = path.subList(1, path.size());
    if (document instanceof Map<?, ?> members) {
      Map<String, Object> changed = copy(members);
      if (!rest.isEmpty()) {
        changed.computeIfPresent(step, (_, member) -> change(member, rest, value, creates));
      } else if (value == null) {
        changed.remove(step);
      } else if (creates || changed.containsKey(step)) {
        changed.put(step, value);
      }
      return changed;
    }
    if (!(document instanceof List<?> elements)) {
      return document;
    }
    if (!INDEX.matcher(step).matches()) {
      throw TextValues.error("22P02", "path element \"" + step + "\" is not an integer");
    }
    var changed = new ArrayList<Object>(elements);
    int index = index(step, elements.size());
    if (index < 0 || index >= elements.size()) {
      if (rest.isEmpty() && value != null && creates) {
        changed.add(index < 0 ? 0 : elements.size(), value);
      }
    } else if (!rest.isEmpty()) {
      changed.set(index, change(changed.get(index), rest, value, creates));
    } else if (value == null) {
      changed.remove(index);
    } else {
      changed.set(index, value);
    }
    return changed;
  }

  private static Object withoutNulls(Object value) {
    if (value instanceof Map<?, ?> members) {
      Map<String, Object> remaining = copy(members);
      remaining.values().removeIf(JsonValues.NULL::equals);
      remaining.replaceAll((_, member) -> withoutNulls(member));
      return remaining;
    }
    return value instanceof List<?> elements
        ? elements.stream().map(JsonOperators::withoutNulls).toList()
        : value;
  }

  /// @param newline a line break with the indentation of this value
  private static String pretty(Object value, String newline) {
    String inner = newline + "    ";
    var lines = new StringJoiner(",");
    if (value instanceof Map<?, ?> members) {
      copy(members)
          .forEach((key, member) ->
              lines.add(inner + JsonValues.quote(key) + ": " + pretty(member, inner)));
      return "{" + lines + newline + '}';
    }
    if (value instanceof List<?> elements) {
      elements.forEach(element -> lines.add(inner + pretty(element, inner)));
      return "[" + lines + newline + ']';
    }
    return JsonValues.print(value);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw TextValues.error("22023", message);
    }
  }
}

package dev.verdigris.discovery.definition;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads the fields of one JSON object as Consul does: keys match in any case, with or without
/// underscores, null counts as absent, and of two spellings the later one that is set counts. Errors
/// name the field as the user wrote it.
final class Fields {
  private static final int SHOWN_CHARS_MAX = 60;

  private record Field(String written, Object value) {}

  private final String path;
  private final Map<String, Field> unread = new LinkedHashMap<>();

  /// @param path the location of the object, for messages; empty for the whole document
  Fields(@Nullable Object json, String path) throws InvalidDefinitionException {
    this.path = path;
    if (!(json instanceof Map<?, ?> map)) {
      throw mismatch(path.isEmpty() ? "the document" : path, "a JSON object", json);
    }
    for (Map.Entry<?, ?> each : map.entrySet()) {
      String written = String.valueOf(each.getKey());
      if (each.getValue() != null) {
        unread.merge(
            normalize(written),
            new Field(written, each.getValue()),
            (earlier, later) -> isZero(later.value()) ? earlier : later);
      }
    }
  }

  static String normalize(String key) {
    return key.replace("_", "").toLowerCase(Locale.ROOT);
  }

  /// Returns whether a value is what Go's clients send for a field that is not set.
  static boolean isZero(@Nullable Object value) {
    return switch (value) {
      case null -> true;
      case String text -> text.isEmpty() || text.equals("0s");
      case Boolean flag -> !flag;
      case Number number -> number.doubleValue() == 0;
      case List<?> list -> list.isEmpty();
      case Map<?, ?> map -> map.values().stream().allMatch(Fields::isZero);
      default -> false;
    };
  }

  String pathOf(String key) {
    return path.isEmpty() ? key : path + "." + key;
  }

  boolean has(String key) {
    return unread.containsKey(normalize(key));
  }

  /// Removes and returns a value, or null if it is absent.
  @Nullable Object take(String key) {
    Field field = unread.remove(normalize(key));
    return field == null ? null : field.value();
  }

  /// Returns a string, which is empty if the field is absent.
  String text(String key, int charsMax) throws InvalidDefinitionException {
    Object value = take(key);
    return value == null ? "" : text(pathOf(key), value, charsMax);
  }

  /// Returns a string without control characters, which is empty if the field is absent.
  String name(String key) throws InvalidDefinitionException {
    return name(key, DefinitionLimits.NAME_CHARS_MAX);
  }

  String name(String key, int charsMax) throws InvalidDefinitionException {
    Object value = take(key);
    return value == null ? "" : name(pathOf(key), value, charsMax);
  }

  static String name(String path, @Nullable Object value, int charsMax)
      throws InvalidDefinitionException {
    String name = text(path, value, charsMax);
    if (name.chars().anyMatch(Character::isISOControl)) {
      throw mismatch(path, "free of control characters", name);
    }
    return name;
  }

  static String text(String path, @Nullable Object value, int charsMax)
      throws InvalidDefinitionException {
    if (!(value instanceof String text)) {
      throw mismatch(path, "a string", value);
    }
    if (text.length() > charsMax) {
      throw new InvalidDefinitionException(
          path + " has " + text.length() + " characters; the limit is " + charsMax);
    }
    if (text.codePoints().anyMatch(c -> c == 0 || Character.getType(c) == Character.SURROGATE)) {
      throw mismatch(path, "valid Unicode without NUL characters", text);
    }
    return text;
  }

  boolean flag(String key) throws InvalidDefinitionException {
    return switch (take(key)) {
      case null -> false;
      case Boolean flag -> flag;
      case Object other -> throw invalid(key, "true or false", other);
    };
  }

  int integer(String key, int min, int max, int absent) throws InvalidDefinitionException {
    Object value = take(key);
    if (value == null) {
      return absent;
    }
    if (value instanceof Number number
        && number.doubleValue() == number.intValue()
        && number.intValue() >= min
        && number.intValue() <= max) {
      return number.intValue();
    }
    throw invalid(key, "an integer from " + min + " to " + max, value);
  }

  /// Returns a duration, which is zero if it is absent or negative. A number counts nanoseconds.
  Duration duration(String key) throws InvalidDefinitionException {
    Object value = take(key);
    Duration duration =
        switch (value) {
          case null -> Duration.ZERO;
          case String text -> text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
          case Number nanos -> Duration.ofNanos(nanos.longValue());
          default -> null;
        };
    if (duration == null) {
      throw invalid(key, "a duration with a unit, such as \"10s\"", value);
    }
    return duration.isNegative()
        ? Duration.ZERO
        : Collections.min(List.of(duration, DefinitionLimits.DURATION_MAX));
  }

  List<?> list(String key, int sizeMax) throws InvalidDefinitionException {
    Object value = take(key);
    if (value != null && !(value instanceof List<?>)) {
      throw invalid(key, "a list", value);
    }
    List<?> list = value == null ? List.of() : (List<?>) value;
    requireSize(key, list.size(), sizeMax);
    return list;
  }

  List<String> texts(String key, int sizeMax, int charsMax) throws InvalidDefinitionException {
    var texts = new ArrayList<String>();
    for (Object each : list(key, sizeMax)) {
      texts.add(each == null ? "" : text(pathOf(key) + "[" + texts.size() + "]", each, charsMax));
    }
    return List.copyOf(texts);
  }

  /// Returns an object whose keys the user chooses.
  Map<String, Object> map(String key, int sizeMax) throws InvalidDefinitionException {
    Object value = take(key);
    var entries = new LinkedHashMap<String, Object>();
    if (value instanceof Map<?, ?> map) {
      requireSize(key, map.size(), sizeMax);
      for (Map.Entry<?, ?> each : map.entrySet()) {
        String name =
            text("a key of " + pathOf(key), each.getKey(), DefinitionLimits.NAME_CHARS_MAX);
        entries.put(name, Objects.requireNonNullElse(each.getValue(), ""));
      }
    } else if (value != null) {
      throw invalid(key, "a JSON object", value);
    }
    return entries;
  }

  /// Returns a nested object, which has no fields if it is absent.
  Fields object(String key) throws InvalidDefinitionException {
    return new Fields(Objects.requireNonNullElse(take(key), Map.of()), pathOf(key));
  }

  private void requireSize(String key, int size, int sizeMax) throws InvalidDefinitionException {
    if (size > sizeMax) {
      throw new InvalidDefinitionException(
          pathOf(key) + " has " + size + " entries; the limit is " + sizeMax);
    }
  }

  /// Rejects fields that Consul has and Verdigris does not support, unless they have no value.
  void rejectIfSet(String reason, String... keys) throws InvalidDefinitionException {
    for (String key : keys) {
      if (!isZero(take(key))) {
        throw new InvalidDefinitionException(pathOf(key) + " is not supported: " + reason);
      }
    }
  }

  /// Rejects a namespace or partition other than the default one.
  void requireDefaultScope() throws InvalidDefinitionException {
    for (String key : List.of("Namespace", "Partition")) {
      String scope = name(key);
      if (!scope.isEmpty() && !scope.equals("default")) {
        throw invalid(key, "\"default\", because there are no namespaces or partitions", scope);
      }
    }
  }

  /// Skips fields that have no effect here, and calls `onIgnored` for each that is set.
  void ignore(Runnable onIgnored, String... keys) {
    for (String key : keys) {
      if (!isZero(take(key))) {
        onIgnored.run();
      }
    }
  }

  /// Rejects any field that has not been read.
  void rejectUnknown() throws InvalidDefinitionException {
    if (!unread.isEmpty()) {
      throw new InvalidDefinitionException(
          "unknown field "
              + shown(unread.values().iterator().next().written())
              + (path.isEmpty() ? "" : " in " + path)
              + "; correct or remove it");
    }
  }

  InvalidDefinitionException invalid(String key, String expected, @Nullable Object value) {
    return mismatch(pathOf(key), expected, value);
  }

  static InvalidDefinitionException mismatch(String path, String expected, @Nullable Object value) {
    return new InvalidDefinitionException(path + " must be " + expected + ", not " + shown(value));
  }

  private static String shown(@Nullable Object value) {
    String json = value == null ? "null" : Json.write(value);
    return json.length() <= SHOWN_CHARS_MAX ? json : json.substring(0, SHOWN_CHARS_MAX) + "...";
  }
}

package dev.verdigris.cli.kv;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The format of `consul kv export`: a JSON array of objects with `key`, `flags`, and `value` in Base64.
final class ExportFormat {
  private ExportFormat() {}

  /// Returns one element of the array.
  static String format(KvEntry entry) {
    return "\t{\n\t\t\"key\": %s,\n\t\t\"flags\": %s,\n\t\t\"value\": \"%s\"\n\t}"
        .formatted(
            Json.write(entry.key()),
            Long.toUnsignedString(entry.flags()),
            Base64.getEncoder().encodeToString(entry.value()));
  }

  /// @param prefix is added to each key
  /// @throws InvalidDefinitionException if any part is invalid
  static List<KvEntry> parse(String text, String prefix) throws InvalidDefinitionException {
    if (text.isBlank() || !(Json.parse(text) instanceof List<?> elements)) {
      throw new InvalidDefinitionException("expected a JSON array, as `kv export` prints it");
    }
    var entries = new LinkedHashMap<String, KvEntry>();
    for (Object element : elements) {
      try {
        KvEntry entry = parseEntry(element, prefix);
        if (entries.putIfAbsent(entry.key(), entry) != null) {
          throw new InvalidDefinitionException(
              "the key " + Json.write(entry.key()) + " is repeated");
        }
      } catch (InvalidDefinitionException invalid) {
        throw new InvalidDefinitionException(
            "entry " + (entries.size() + 1) + ": " + invalid.getMessage());
      }
    }
    return List.copyOf(entries.values());
  }

  /// Names match in any case, as in Go, so a response of `/v1/kv` is valid too.
  private static KvEntry parseEntry(@Nullable Object element, String prefix)
      throws InvalidDefinitionException {
    var fields = new TreeMap<String, @Nullable Object>(String.CASE_INSENSITIVE_ORDER);
    fields.putAll(JsonFields.entries(element));
    if (!(fields.get("key") instanceof String key)
        || !(fields.containsKey("value") || KvEntry.isFolder(key))) {
      throw new InvalidDefinitionException("expected an object with the strings key and value");
    }
    var entry =
        new KvEntry(
            prefix + KvEntry.normalize(key),
            parseValue(fields.get("value")),
            parseFlags(Objects.toString(fields.get("flags"), "0")));
    String problem = entry.problem();
    if (problem != null) {
      throw new InvalidDefinitionException(problem);
    }
    return entry;
  }

  /// Decodes Base64. It must have its padding, so that most truncated or plain values are rejected.
  static byte[] parseValue(@Nullable Object value) throws InvalidDefinitionException {
    String text = Objects.toString(value, "").replaceAll("[\r\n]", "");
    if ((value != null && !(value instanceof String))
        || text.length() % 4 != 0
        || !text.matches("[A-Za-z0-9+/]*+={0,2}")) {
      throw new InvalidDefinitionException("the value must be a string in Base64");
    }
    return Base64.getDecoder().decode(text);
  }

  static long parseFlags(String text) throws InvalidDefinitionException {
    try {
      return Long.parseUnsignedLong(text);
    } catch (NumberFormatException _) {
      throw new InvalidDefinitionException("the flags must be an integer from 0 to 2^64 - 1");
    }
  }
}

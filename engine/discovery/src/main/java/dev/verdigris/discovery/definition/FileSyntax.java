package dev.verdigris.discovery.definition;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What Consul's configuration files allow beyond its requests: HCL, blocks as lists of objects, and
/// the settings of the agent.
public final class FileSyntax {
  private static final Set<String> DEFINITIONS = Set.of("service", "services", "check", "checks");
  private static final Set<String> DURATIONS =
      Set.of("interval", "timeout", "ttl", "deregistercriticalserviceafter");

  /// The settings whose objects can have a name, as a definition does.
  private static final Set<String> NAMED_SETTINGS = Set.of("watches", "segments", "nodemeta");

  private static final Set<String> IGNORED =
      Set.of("token", "shell", "h2pingusetls", "outputmaxsize");

  private static final long DURATION_NANOS_MIN = 1_000_000;

  private FileSyntax() {}

  /// Parses HCL, or JSON if the name of the file or its first character says so. An empty file
  /// defines nothing.
  public static @Nullable Object parse(String fileName, String text)
      throws InvalidDefinitionException {
    Definitions.requireSize(text.length());
    String start = text.stripLeading();
    if (start.isEmpty()) {
      return Map.of();
    }
    return fileName.toLowerCase(Locale.ROOT).endsWith(".json")
            || start.startsWith("{")
            || start.startsWith("[")
        ? Json.parse(text)
        : Hcl.parse(text);
  }

  /// Returns the keys of a document that configure Consul's agent. A key whose object has a name is
  /// not among them, because it is more likely a misspelled definition.
  public static List<String> agentSettings(@Nullable Object document) {
    var settings = new ArrayList<String>();
    if (document instanceof Map<?, ?> map && !hasName(map)) {
      map.forEach((written, value) -> {
        String key = Fields.normalize(written.toString());
        if (!DEFINITIONS.contains(key) && (NAMED_SETTINGS.contains(key) || !hasName(value))) {
          settings.add(written.toString());
        }
      });
    }
    return settings;
  }

  /// Returns the fields that are set in the definitions of a file or request, and have no effect.
  public static SortedSet<String> ignoredFields(@Nullable Object document) {
    var found = new TreeSet<String>();
    if (document instanceof List<?> list) {
      list.forEach(each -> found.addAll(ignoredFields(each)));
    } else if (document instanceof Map<?, ?> map) {
      map.forEach((written, value) -> {
        String key = Fields.normalize(written.toString());
        if (DEFINITIONS.contains(key)) {
          found.addAll(ignoredFields(value));
        } else if (IGNORED.contains(key) && !Fields.isZero(value)) {
          found.add(written.toString());
        }
      });
    }
    return found;
  }

  private static boolean hasName(@Nullable Object value) {
    return value instanceof List<?> list
        ? list.stream().anyMatch(FileSyntax::hasName)
        : value instanceof Map<?, ?> map
            && map.keySet().stream().anyMatch(key -> key.toString().equalsIgnoreCase("name"));
  }

  /// Converts a service or check of a file to its form in a request.
  static @Nullable Object toRequest(@Nullable Object definition) throws InvalidDefinitionException {
    if (!(definition instanceof Map<?, ?> map)) {
      return definition;
    }
    var fields = new LinkedHashMap<String, @Nullable Object>();
    var checks = new ArrayList<@Nullable Object>();
    for (Map.Entry<?, ?> each : map.entrySet()) {
      String written = each.getKey().toString();
      String key = Fields.normalize(written);
      Object value = each.getValue();
      if (DURATIONS.contains(key)
          && value instanceof Number number
          && number.doubleValue() > 0
          && number.doubleValue() < DURATION_NANOS_MIN) {
        // This is almost certainly meant as seconds, and Consul also rejects it in a file.
        throw Fields.mismatch(written, "a duration with a unit, such as \"10s\"", value);
      } else if (key.equals("check") && !(value instanceof List<?>)) {
        fields.put(written, toRequest(value));
      } else if ((key.equals("check") || key.equals("checks")) && value != null) {
        var converted = new ArrayList<@Nullable Object>();
        for (Object check : value instanceof List<?> list ? list : List.of(value)) {
          converted.add(toRequest(check));
        }
        checks.addAll(key.equals("check") ? 0 : checks.size(), converted);
      } else {
        fields.put(written, key.equals("ports") ? value : merged(value));
      }
    }
    if (!checks.isEmpty()) {
      fields.put("checks", checks);
    }
    return fields;
  }

  /// Replaces each list of objects with one object.
  private static @Nullable Object merged(@Nullable Object value) {
    List<?> blocks = value instanceof List<?> list ? list : Collections.singletonList(value);
    var members = new LinkedHashMap<Object, @Nullable Object>();
    for (Object block : blocks) {
      if (!(block instanceof Map<?, ?> map)) {
        return value;
      }
      map.forEach((key, member) -> members.put(key, merged(member)));
    }
    return blocks.isEmpty() ? value : members;
  }
}

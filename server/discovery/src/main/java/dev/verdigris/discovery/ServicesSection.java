package dev.verdigris.discovery;

import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Type;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.definition.ServiceDefinition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// `[[discovery.services]]`: instances that are defined in the configuration, with one check each.
final class ServicesSection {
  private static final String TABLE = "discovery.services";

  /// Metadata: a table, or a list of `KEY=VALUE` strings.
  static final Type<List<String>> PAIRS =
      new Type<>() {
        @Override
        public List<String> read(Setting setting) throws InvalidValueException {
          return Types.listOf(ServicesSection::pair).read(setting);
        }

        @Override
        public boolean isList() {
          return true;
        }

        @Override
        public boolean acceptsTable() {
          return true;
        }
      };

  private static final Key<String> NAME =
      text("name").required().describe("The name of the service.");

  /// The keys by the name of their field in a JSON definition.
  private static final List<Map.Entry<String, Key<?>>> SERVICE_KEYS =
      List.of(
          Map.entry("name", NAME),
          Map.entry(
              "id",
              text("id")
                  .describeDefault("the name")
                  .describe("Unique among this node's instances.")),
          Map.entry(
              "address",
              text("address")
                  .describeDefault("the node's address")
                  .describe("IP address or host name.")),
          Map.entry("port", key("port", Types.number(0, 65_535)).describe("The port.")),
          Map.entry("tags", key("tags", Types.listOf(Types.TEXT)).describe("Tags.")));

  private static final Key<List<String>> META =
      key("meta", PAIRS).describe("Metadata, such as `{ version = \"2\" }` or `[\"version=2\"]`.");

  private static final List<Map.Entry<String, Key<?>>> CHECK_KEYS =
      List.of(
          Map.entry("http", text("check.http").describe("URL for an HTTP check.")),
          Map.entry("tcp", text("check.tcp").describe("`HOST:PORT` for a TCP check.")),
          Map.entry(
              "grpc",
              text("check.grpc").describe("`HOST:PORT` or `HOST:PORT/SERVICE` for a gRPC check.")),
          Map.entry(
              "ttl", text("check.ttl").describe("Duration for a TTL check, such as `\"30s\"`.")),
          Map.entry(
              "interval",
              text("check.interval").describeDefault("`\"10s\"`").describe("Time between probes.")),
          Map.entry(
              "timeout",
              text("check.timeout").describeDefault("`\"10s\"`").describe("Timeout of a probe.")));

  private static final String DEFAULT_INTERVAL = "10s";

  private ServicesSection() {}

  private static Key<String> text(String name) {
    return key(name, Types.TEXT);
  }

  private static <T> Key<T> key(String name, Type<T> type) {
    return Key.of(TABLE + ".*." + name, type).reloadable();
  }

  private static String pair(Setting setting) throws InvalidValueException {
    String[] parts =
        switch (setting.value()) {
          case String text -> text.split("=", 2);
          case Map.Entry<?, ?> member when isScalar(member.getValue()) ->
              new String[] {member.getKey().toString(), member.getValue().toString()};
          default -> new String[0];
        };
    if (parts.length < 2
        || !Names.isMetaKey(parts[0])
        || parts[1].length() > DefinitionLimits.META_VALUE_CHARS_MAX) {
      throw new InvalidValueException(
          setting, "keys with string values, such as { rack = \"r12\" } or [\"rack=r12\"]");
    }
    return parts[0] + "=" + parts[1];
  }

  /// A float is excluded, because `1.10` would become `1.1`.
  private static boolean isScalar(Object value) {
    return value instanceof String || value instanceof Long || value instanceof Boolean;
  }

  static Map<String, String> toMap(List<String> pairs) {
    var map = new TreeMap<String, String>();
    for (String pair : pairs) {
      map.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
    }
    return map;
  }

  static List<Key<?>> keys() {
    var keys = new ArrayList<Key<?>>();
    SERVICE_KEYS.forEach(each -> keys.add(each.getValue()));
    keys.add(META);
    CHECK_KEYS.forEach(each -> keys.add(each.getValue()));
    return keys;
  }

  /// Returns the valid services, and reports the others to `values`.
  static List<ServiceDefinition> read(Values values) {
    return values.names(TABLE).isEmpty() ? List.of() : Reader.read(values);
  }

  /// A separate class, so that the parser is loaded only if there are services.
  private static final class Reader {
    static List<ServiceDefinition> read(Values values) {
      // Ignoring a misspelled check would publish its instance as passing.
      for (Setting unknown : values.misspellings(NAME, TABLE)) {
        values.reject(
            unknown,
            "%s (%s) is an unknown key; correct it, or define the service in a JSON file"
                .formatted(unknown.name(), unknown.origin()));
      }
      var services = new LinkedHashMap<String, ServiceDefinition>();
      for (String entry : values.names(TABLE)) {
        if (values.find(NAME, entry).isEmpty()) {
          continue;
        }
        try {
          ServiceDefinition definition = Definitions.service(json(values, entry));
          String id = definition.service().id();
          if (services.putIfAbsent(id, definition) != null) {
            values.reject(NAME, entry, "service " + id + " is defined twice; give each its own id");
          }
        } catch (InvalidDefinitionException invalid) {
          values.reject(NAME, entry, "[[" + TABLE + "]]: " + invalid.getMessage());
        }
      }
      return List.copyOf(services.values());
    }

    private static Map<String, Object> json(Values values, String entry) {
      Map<String, Object> service = fields(SERVICE_KEYS, values, entry);
      service.put("meta", toMap(values.find(META, entry).orElse(List.of())));
      Map<String, Object> check = fields(CHECK_KEYS, values, entry);
      if (!check.isEmpty() && !check.containsKey("ttl")) {
        check.putIfAbsent("interval", DEFAULT_INTERVAL);
      }
      service.put("check", check);
      return service;
    }

    private static Map<String, Object> fields(
        List<Map.Entry<String, Key<?>>> keys, Values values, String entry) {
      var json = new LinkedHashMap<String, Object>();
      for (Map.Entry<String, Key<?>> each : keys) {
        values.find(each.getValue(), entry).ifPresent(value -> json.put(each.getKey(), value));
      }
      return json;
    }
  }
}

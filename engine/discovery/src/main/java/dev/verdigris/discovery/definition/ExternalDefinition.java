package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Check;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The `Definition` of an external service's check. As in Consul, it is stored even if it cannot run.
public final class ExternalDefinition {
  private static final List<String> TEXTS =
      List.of(
          "HTTP", "Method", "Body", "TCP", "UDP", "GRPC", "H2PING", "OSService", "TLSServerName");
  private static final List<String> FLAGS =
      List.of("TLSSkipVerify", "TCPUseTLS", "GRPCUseTLS", "H2PingUseTLS", "DisableRedirects");
  private static final List<String> DURATIONS =
      List.of("Interval", "Timeout", "DeregisterCriticalServiceAfter");

  /// That of consul-esm.
  private static final String INTERVAL_DEFAULT = "30s";

  private ExternalDefinition() {}

  /// Returns the fields that are set as a JSON object, or the empty string if there is none.
  static String read(Fields json) throws InvalidDefinitionException {
    var fields = new TreeMap<String, Object>();
    for (String key : TEXTS) {
      fields.put(key, json.text(key, DefinitionLimits.BODY_CHARS_MAX));
    }
    for (String key : FLAGS) {
      fields.put(key, json.flag(key));
    }
    for (String key : DURATIONS) {
      fields.put(key, GoDuration.format(json.duration(key)));
    }
    fields.put("Header", CheckParser.headers(json));
    json.rejectIfSet("an external check cannot run a program", "ScriptArgs");
    json.rejectUnknown();
    fields.values().removeIf(Fields::isZero);
    return fields.isEmpty() ? "" : Json.write(fields);
  }

  /// Does the same as [#read] for a stored value, and returns the empty string if it is invalid.
  public static String normalize(String stored) {
    try {
      return stored.isEmpty() ? "" : read(new Fields(Json.parse(stored), ""));
    } catch (InvalidDefinitionException _) {
      return "";
    }
  }

  /// Returns how to run a check, or null if its definition has no HTTP, TCP or gRPC target.
  public static @Nullable CheckDefinition toRunnable(Check check)
      throws InvalidDefinitionException {
    if (!(Json.parse(check.definition()) instanceof Map<?, ?> stored)
        || Stream.of("HTTP", "TCP", "GRPC").noneMatch(stored::containsKey)) {
      return null;
    }
    var fields =
        new HashMap<Object, Object>(Map.of("ID", check.id(), "Interval", INTERVAL_DEFAULT));
    fields.putAll(stored);
    return Definitions.check(fields);
  }
}

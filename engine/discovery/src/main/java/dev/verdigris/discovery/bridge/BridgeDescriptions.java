package dev.verdigris.discovery.bridge;

import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;

/// The bridges of one gateway. `bridge_gateways` stores them as a JSON object, which gateways of
/// other releases and the console also read.
public record BridgeDescriptions(Map<String, BridgeDescription> byName) {
  public static final BridgeDescriptions NONE = new BridgeDescriptions(Map.of());

  public BridgeDescriptions {
    byName = Collections.unmodifiableMap(new TreeMap<>(byName));
  }

  /// Ignores unknown fields, and whatever is malformed: a client has then overwritten the row, and
  /// its gateway will restore it.
  static BridgeDescriptions parse(String json) {
    var byName = new TreeMap<String, BridgeDescription>();
    try {
      if (Json.parse(json) instanceof Map<?, ?> members) {
        members.forEach((name, value) -> {
          if (value instanceof Map<?, ?> fields) {
            byName.put(String.valueOf(name), read(fields));
          }
        });
      }
    } catch (InvalidDefinitionException _) {
      return NONE;
    }
    return new BridgeDescriptions(byName);
  }

  private static BridgeDescription read(Map<?, ?> fields) {
    List<String> reads =
        fields.get("reads") instanceof List<?> tables
            ? tables.stream().map(String::valueOf).toList()
            : List.of();
    return new BridgeDescription(
        BridgeState.of(text(fields, "status")),
        text(fields, "reason"),
        text(fields, "definition"),
        reads,
        text(fields, "writes"));
  }

  private static String text(Map<?, ?> fields, String name) {
    return fields.get(name) instanceof String text ? text : "";
  }

  public Collection<BridgeDescription> all() {
    return byName.values();
  }

  /// Returns the JSON that is stored.
  @Override
  public String toString() {
    return Json.generate(json -> {
      json.writeStartObject();
      byName.forEach((name, bridge) -> write(json.writeName(name), bridge));
      json.writeEndObject();
    });
  }

  private static void write(JsonGenerator json, BridgeDescription bridge) {
    json.writeStartObject().writeStringProperty("definition", bridge.definition());
    Json.writeTexts(json, "reads", bridge.reads());
    json.writeStringProperty("reason", bridge.reason());
    json.writeStringProperty("status", bridge.state().toString());
    json.writeStringProperty("writes", bridge.writes()).writeEndObject();
  }
}

package dev.verdigris.discovery.federation;

import dev.verdigris.discovery.definition.DefinitionWriter;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// One row of a service's full export: an instance, a node, or the number of those rows.
///
/// @param value the registration and the names of its checks, as JSON
/// @param health the first letter of each check's status, so that a change of status sends little
public record Detail(String value, String health) {
  /// The item whose value is the number of the other items.
  static final String COUNT = "";

  /// Takes the place of the instance in the row of a node.
  static final Service NO_SERVICE = Service.of("", "", "", 0);

  /// Keeps a row, with its key, below the limit of a bridge.
  public static final int CHARS_MAX = 15_000;

  static String key(String node, String instanceId) {
    return node + "/" + instanceId;
  }

  /// Check output is left out, because it can change with every run.
  ///
  /// @return null if the row would be too long
  static @Nullable Detail of(Node node, Service service, List<Check> checks) {
    var health = new StringBuilder();
    checks.forEach(each -> health.append(each.status().label().charAt(0)));
    String value = Json.generate(json -> write(json, node, service, checks));
    return value.length() + health.length() > CHARS_MAX
        ? null
        : new Detail(value, health.toString());
  }

  private static void write(JsonGenerator json, Node node, Service service, List<Check> checks) {
    json.writeStartObject();
    Json.writeTexts(json, "node", List.of(node.name(), node.id(), node.address()));
    if (!node.taggedAddresses().isEmpty()) {
      Json.writeTextsByKey(json, "node_addresses", node.taggedAddresses());
    }
    if (!node.meta().isEmpty()) {
      Json.writeTextsByKey(json, "node_meta", node.meta());
    }
    if (!service.equals(NO_SERVICE)) {
      json.writeName("service").writeRawValue(Json.write(DefinitionWriter.service(service)));
    }
    json.writeArrayPropertyStart("checks");
    for (Check each : checks) {
      json.writeStartArray();
      List.of(each.id(), each.name(), each.serviceId(), each.type(), each.notes())
          .forEach(json::writeString);
      json.writeEndArray();
    }
    json.writeEndArray().writeEndObject();
  }

  /// Returns null if the row is malformed. Unknown fields are ignored.
  @Nullable ExportedInstance decode() {
    try {
      if (!(Json.parse(value) instanceof Map<?, ?> fields)
          || !(fields.get("node") instanceof List<?> node && node.size() >= 3)
          || !Names.isNodeName(text(node, 0))
          || !(fields.get("checks") instanceof List<?> listed
              && listed.size() == health.length())) {
        return null;
      }
      Object definition = fields.get("service");
      Service service = definition == null ? NO_SERVICE : Definitions.service(definition).service();
      var checks = new ArrayList<Check>();
      for (Object each : listed) {
        if (!(each instanceof List<?> check && check.size() >= 5)) {
          return null;
        }
        Status status =
            switch (health.charAt(checks.size())) {
              case 'p' -> Status.PASSING;
              case 'w' -> Status.WARNING;
              default -> Status.CRITICAL;
            };
        String owner = text(check, 2).isEmpty() ? "" : service.id();
        checks.add(
            new Check(
                text(check, 0),
                text(check, 1),
                owner,
                text(check, 3),
                status,
                "",
                text(check, 4),
                0));
      }
      Map<String, String> addresses = texts(fields.get("node_addresses"));
      Map<String, String> meta = texts(fields.get("node_meta"));
      return new ExportedInstance(
          new Node(text(node, 0), text(node, 1), text(node, 2), "", addresses, meta),
          service,
          checks);
    } catch (InvalidDefinitionException _) {
      return null;
    }
  }

  int chars() {
    return value.length() + health.length();
  }

  private static String text(List<?> list, int position) {
    return String.valueOf(list.get(position));
  }

  private static Map<String, String> texts(@Nullable Object object) {
    var texts = new TreeMap<String, String>();
    if (object instanceof Map<?, ?> pairs) {
      pairs.forEach((key, each) -> texts.put(String.valueOf(key), String.valueOf(each)));
    }
    return texts;
  }
}

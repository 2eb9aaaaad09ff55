package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.consul.PublishedNodes;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts entries in the responses of the Consul API, of Consul or of a node, to the model.
final class ApiEntries {
  private static final List<String> SERVICE_FIELDS =
      List.of(
          "ID",
          "Kind",
          "Tags",
          "Address",
          "Port",
          "Meta",
          "Weights",
          "TaggedAddresses",
          "Ports",
          "SocketPath",
          "Locality",
          "EnableTagOverride");

  private ApiEntries() {}

  /// @throws InvalidDefinitionException if a node would not accept the service
  static Service service(@Nullable Object json) throws InvalidDefinitionException {
    Map<String, @Nullable Object> fields = entries(json);
    fields.keySet().retainAll(SERVICE_FIELDS);
    fields.put("Name", text(json, "Service"));
    fields.put("Connect", Map.of("Native", flag(at(json, "Connect"), "Native")));
    return Definitions.service(fields).service();
  }

  static Check check(@Nullable Object json) {
    return new Check(
        text(json, "CheckID"),
        text(json, "Name"),
        text(json, "ServiceID"),
        text(json, "Type"),
        Objects.requireNonNullElse(Status.parse(text(json, "Status")), Status.CRITICAL),
        text(json, "Output"),
        text(json, "Notes"),
        0);
  }

  /// Returns the metadata of a node, without the entries that Consul and the move add.
  static SortedMap<String, String> ownMeta(Map<String, String> listed) {
    var meta = new TreeMap<>(listed);
    meta.keySet().removeIf(key -> key.startsWith("consul-") || key.equals(PublishedNodes.META_KEY));
    return meta;
  }

  static SortedMap<String, String> strings(@Nullable Object object) {
    var strings = new TreeMap<String, String>();
    entries(object).forEach((key, value) -> strings.put(key, String.valueOf(value)));
    return strings;
  }
}

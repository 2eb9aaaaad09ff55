package dev.verdigris.migration;

import dev.verdigris.admin.FieldWriter;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.discovery.definition.DefinitionWriter;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.json.JsonTrees;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// A node of the catalog that has no agent, with its services and checks by ID.
///
/// The fields are written in alphabetical order. That must not change, because the ledger of an import
/// stores their [#hash].
record ExternalNode(
    String name,
    String id,
    String address,
    SortedMap<String, String> taggedAddresses,
    SortedMap<String, String> meta,
    SortedMap<String, Service> services,
    SortedMap<String, Check> checks) {
  /// @param serviceId empty for a check of the node
  /// @param definition a parsed JSON object, whose fields depend on the check's type
  record Check(
      String id,
      String name,
      String serviceId,
      String status,
      String notes,
      @Nullable Object definition) {
    boolean hasDefinition() {
      return !JsonFields.entries(definition).isEmpty();
    }

    private Object toJson() {
      return FieldWriter.object(json -> {
        json.put("CheckID", id);
        json.put("Definition", definition);
        json.put("Name", name);
        json.put("Notes", notes);
        json.put("ServiceID", serviceId);
        json.put("Status", status);
      });
    }
  }

  String hash() {
    return Dataset.hash(
        JsonTrees.toText(
            List.of(
                FieldWriter.object(this::writeNode),
                FieldWriter.object(json ->
                    services.forEach((key, each) -> json.put(key, DefinitionWriter.service(each)))),
                FieldWriter.object(
                    json -> checks.forEach((key, each) -> json.put(key, each.toJson()))))));
  }

  /// Returns the `catalog/register` request for a service and its checks.
  ///
  /// @param serviceId empty for the checks of the node
  Object request(String serviceId) {
    Service service = services.get(serviceId);
    return FieldWriter.object(json -> {
      writeNode(json);
      json.put("Service", service == null ? null : DefinitionWriter.service(service));
      json.put(
          "Checks",
          checks.values().stream()
              .filter(each -> each.serviceId().equals(serviceId))
              .map(Check::toJson)
              .toList());
    });
  }

  private void writeNode(FieldWriter json) {
    json.put("Address", address);
    json.put("ID", id);
    json.put("Node", name);
    json.put("NodeMeta", meta);
    json.put("TaggedAddresses", taggedAddresses);
  }
}

package dev.verdigris.consul;

import dev.verdigris.admin.FieldWriter;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.json.JsonTrees;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A host that has moved, and the `catalog/register` requests that publish it.
///
/// @param taggedAddresses the column as parsed JSON
/// @param meta the column as parsed JSON
record PublishedHost(
    String name, String address, @Nullable Object taggedAddresses, @Nullable Object meta) {
  /// Returns the name of the node in Consul that has the host's instances.
  String instanceNode() {
    return name + PublishedNodes.SUFFIX;
  }

  /// Returns a hash of this host and of the row of an instance. Publishers of different releases must
  /// agree on it, or each would register all instances again.
  String hashWith(List<@Nullable Object> row) {
    String text = JsonTrees.toText(List.of(FieldWriter.object(json -> writeNode(json, name)), row));
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  /// Returns the request for a node of the host's own name.
  Object nodeRequest() {
    return FieldWriter.object(json -> {
      writeNode(json, name);
      json.put("SkipNodeUpdate", true); // An agent may just have returned.
    });
  }

  /// Returns the request for one instance.
  Object instanceRequest(@Nullable Object service, StatusCheck check) {
    return FieldWriter.object(json -> {
      writeNode(json, instanceNode());
      json.put("Service", service);
      json.put("Check", FieldWriter.object(check::writeTo));
    });
  }

  private void writeNode(FieldWriter json, String node) {
    json.put("Node", node);
    json.put("Address", address);
    json.put("TaggedAddresses", taggedAddresses);
    json.put("NodeMeta", FieldWriter.object(this::writeMeta));
  }

  private void writeMeta(FieldWriter json) {
    JsonFields.entries(meta).forEach(json::put);
    json.put(PublishedNodes.META_KEY, name);
  }

  /// The one check of an instance.
  record StatusCheck(String serviceId, String status, String hash) {
    private void writeTo(FieldWriter json) {
      json.put("CheckID", "verdigris:" + serviceId);
      json.put("Name", PublishedNodes.CHECK_NAME);
      json.put("ServiceID", serviceId);
      json.put("Status", status);
      json.put("Notes", hash);
    }
  }
}

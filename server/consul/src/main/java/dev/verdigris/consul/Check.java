package dev.verdigris.consul;

import dev.verdigris.admin.JsonFields;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;

/// A health check registered with the Consul agent.
///
/// @param agent the name of this host in Consul
/// @param serviceId the ID of the checked service; empty for a node-level check
/// @param hashedFields the fields whose changes cause the row to be rewritten: `status`, `output`,
///     both or neither
record Check(
    String agent,
    String id,
    String name,
    String status,
    String output,
    String serviceId,
    String serviceName,
    List<String> hashedFields)
    implements Entry {
  private static final Set<String> STATUSES = Set.of("passing", "warning", "critical");
  private static final String STATUS = "status";
  private static final String OUTPUT = "output";

  /// @throws MalformedEntryException if the JSON is not a valid check
  static Check of(String id, AgentEntry json) {
    String status = json.text("Status");
    if (!STATUSES.contains(status)) {
      throw new MalformedEntryException("Status", status);
    }
    return new Check(
        json.text("Node"),
        id,
        json.text("Name"),
        status,
        json.text("Output"),
        json.text("ServiceID"),
        json.text("ServiceName"),
        hashedFields(json.text("Notes")));
  }

  /// Reads the hashed fields from the check's notes, where an operator can set `{"hash_include":
  /// ["status", "output"]}`. Notes in any other format are free text and select the default.
  private static List<String> hashedFields(String notes) {
    try {
      if (notes.startsWith("{")
          && JsonFields.at(Json.parse(notes.getBytes(StandardCharsets.UTF_8)), "hash_include")
              instanceof List<?> list
          && list.stream().allMatch(each -> STATUS.equals(each) || OUTPUT.equals(each))) {
        return list.stream().map(String::valueOf).toList();
      }
    } catch (IOException _) {
      // The notes are free text.
    }
    return List.of(STATUS);
  }

  /// Returns whether the row must track the check's output, whose changes Consul does not report
  /// promptly.
  boolean includesOutput() {
    return hashedFields.contains(OUTPUT);
  }

  @Override
  public List<Object> values() {
    return List.of(serviceId, serviceName, name, status, output);
  }

  @Override
  public long fingerprint() {
    var fingerprint = new Fingerprint().raw(serviceName).raw(serviceId);
    hashedFields.forEach(each -> fingerprint.raw(each.equals(STATUS) ? status : output));
    return fingerprint.hash();
  }
}

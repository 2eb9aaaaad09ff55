package dev.verdigris.consul;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// A health check of the agent.
///
/// @param agent what Consul calls this host
/// @param serviceId empty if it is of the node itself
/// @param included what has to change for the row to be written: `status`, `output`, both or
///     nothing
record Check(
    String agent,
    String id,
    String name,
    String status,
    String output,
    String serviceId,
    String serviceName,
    List<String> included)
    implements Entry {
  private static final Set<String> STATUSES = Set.of("passing", "warning", "critical");
  private static final String STATUS = "status";
  private static final String OUTPUT = "output";

  /// @throws Malformed if it is none
  static Check of(String id, Map<?, ?> json) {
    String status = Json.text(json, "Status");
    if (!STATUSES.contains(status)) {
      throw new Malformed("Status", status);
    }
    return new Check(
        Json.text(json, "Node"),
        id,
        Json.text(json, "Name"),
        status,
        Json.text(json, "Output"),
        Json.text(json, "ServiceID"),
        Json.text(json, "ServiceName"),
        included(Json.text(json, "Notes")));
  }

  /// Operators say it in the notes, as `{"hash_include": ["status", "output"]}`. Notes are for
  /// people, too, and then mean nothing here.
  private static List<String> included(String notes) {
    try {
      if (notes.startsWith("{")
          && Json.parse(notes.getBytes(StandardCharsets.UTF_8)) instanceof Map<?, ?> map
          && map.get("hash_include") instanceof List<?> list
          && list.stream().allMatch(each -> STATUS.equals(each) || OUTPUT.equals(each))) {
        return list.stream().map(String::valueOf).toList();
      }
    } catch (IOException _) {
      // For people, then.
    }
    return List.of(STATUS);
  }

  /// Whether the row is to follow the output, of which Consul tells nobody soon.
  boolean includesOutput() {
    return included.contains(OUTPUT);
  }

  @Override
  public List<Object> values() {
    return List.of(serviceId, serviceName, name, status, output);
  }

  @Override
  public long fingerprint() {
    var print = new Fingerprint().raw(serviceName).raw(serviceId);
    included.forEach(each -> print.raw(each.equals(STATUS) ? status : output));
    return print.hash();
  }
}

package dev.verdigris.consul;

import dev.verdigris.json.JsonTrees;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// A service registered with the Consul agent.
///
/// @param meta the metadata, sorted by the UTF-8 bytes of its keys
record Service(
    String id,
    String name,
    List<String> tags,
    SortedMap<String, String> meta,
    int port,
    String address)
    implements Entry {
  private static final int PORT_MAX = 65_535;
  private static final List<String> DETAILS =
      List.of("Weights", "TaggedAddresses", "Ports", "SocketPath", "Locality", "EnableTagOverride");
  private static final List<Object> UNSET_DETAILS =
      List.of(false, "", List.of(), Map.of(), Map.of("Passing", 1L, "Warning", 1L));

  private static final Comparator<String> BY_BYTES =
      (a, b) ->
          Arrays.compareUnsigned(
              a.getBytes(StandardCharsets.UTF_8), b.getBytes(StandardCharsets.UTF_8));

  Service {
    tags = List.copyOf(tags);
    var sorted = new TreeMap<String, String>(BY_BYTES);
    sorted.putAll(meta);
    meta = Collections.unmodifiableSortedMap(sorted);
  }

  /// @throws MalformedEntryException if the JSON is not a valid service
  static Service of(String id, AgentEntry json) {
    SortedMap<String, String> meta = json.textsByKey("Meta");
    return new Service(
        id, json.text("Service"), json.texts("Tags"), meta, port(json), json.text("Address"));
  }

  /// Does the same as [#of], and adds the fields that have no column to the metadata, as JSON. Service
  /// discovery takes them out again. Consul reserves the prefix of the key, so no service has it.
  static Service withDetails(String id, AgentEntry json) {
    var details = new TreeMap<String, Object>();
    for (String field : DETAILS) {
      Object value = json.get(field);
      if (value != null && !UNSET_DETAILS.contains(value)) {
        details.put(field, value);
      }
    }
    Service plain = of(id, json);
    var meta = new TreeMap<>(plain.meta);
    if (!details.isEmpty()) {
      meta.put("consul-details", JsonTrees.toText(details));
    }
    return new Service(id, plain.name, plain.tags, meta, plain.port, plain.address);
  }

  private static int port(AgentEntry json) {
    return switch (json.get("Port")) {
      case null -> 0;
      case Long port when port >= 0 && port <= PORT_MAX -> port.intValue();
      case Object other -> throw new MalformedEntryException("Port", other);
    };
  }

  @Override
  public List<Object> values() {
    return List.of(name, JsonTrees.toText(tags), JsonTrees.toText(meta), (long) port, address);
  }

  @Override
  public long fingerprint() {
    var fingerprint = new Fingerprint().text(id).text(name).number(tags.size(), Long.BYTES);
    tags.forEach(fingerprint::text);
    fingerprint.number(meta.size(), Long.BYTES);
    meta.forEach((key, value) -> fingerprint.text(key).text(value));
    return fingerprint.number(port, Short.BYTES).text(address).hash();
  }
}

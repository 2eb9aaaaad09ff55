package dev.verdigris.discovery.federation;

import dev.verdigris.discovery.definition.DefinitionLimits;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// What other regions learn about an instance. In a summary it is one JSON object in the column
/// `instances`. Defaults are omitted and unknown fields are ignored, so a later release may add fields.
///
/// @param node without its datacenter
/// @param checks those of the node, and those of the instance
record ExportedInstance(Node node, Service service, List<Check> checks) {
  /// The tagged address that other regions may use.
  private static final String WAN = "wan";

  /// The length of one object, with its separator.
  static final int CHARS_MAX = 2048;

  private static final int TAGS_MAX = 64;

  /// An instance that is too large keeps this many tags, of at most the length of a DNS label.
  private static final int KEPT_TAGS_MAX = 12;

  private static final int KEPT_TAG_CHARS_MAX = 63;

  /// Returns the object with all tags and metadata, or null if other regions would reject it.
  static @Nullable String encodeWhole(Instance instance, boolean failsOver) {
    var meta = new TreeMap<>(instance.service().meta());
    meta.putAll(flag(failsOver));
    return encode(instance, instance.service().tags(), meta);
  }

  private static Map<String, String> flag(boolean failsOver) {
    return failsOver ? Map.of(Service.FAILOVER_KEY, "true") : Map.of();
  }

  /// Does the same as [#encodeWhole], without metadata and with only a few tags.
  static @Nullable String encodeTrimmed(Instance instance, boolean failsOver) {
    List<String> tags = instance.service().tags();
    var kept = tags.stream().filter(tag -> tag.length() <= KEPT_TAG_CHARS_MAX).limit(KEPT_TAGS_MAX);
    return encode(instance, kept.toList(), flag(failsOver));
  }

  private static @Nullable String encode(
      Instance instance, List<String> tags, Map<String, String> meta) {
    String text = Json.generate(json -> write(json, instance, tags, meta));
    return text.length() < CHARS_MAX - 1
            && decode(instance.service().name(), "[" + text + "]") != null
        ? text
        : null;
  }

  private static void write(
      JsonGenerator json, Instance instance, List<String> tags, Map<String, String> meta) {
    Service service = instance.service();
    json.writeStartObject();
    writeUnlessEmpty(json, "node", instance.node().name());
    writeUnlessEmpty(json, "node_address", instance.node().address());
    writeUnlessEmpty(json, "id", service.id());
    writeUnlessEmpty(json, "address", service.address());
    json.writeNumberProperty("port", service.port());
    if (!tags.isEmpty()) {
      Json.writeTexts(json, "tags", tags);
    }
    if (!meta.isEmpty()) {
      Json.writeTextsByKey(json, "meta", meta);
    }
    String nodeWan = instance.node().taggedAddresses().getOrDefault(WAN, "");
    writeUnlessEmpty(json, "node_wan", nodeWan.equals(instance.node().address()) ? "" : nodeWan);
    Service.TaggedAddress wan = service.extras().taggedAddresses().get(WAN);
    if (wan != null) {
      writeUnlessEmpty(json, "wan", wan.address());
      json.writeNumberProperty("wan_port", wan.port());
    }
    if (instance.weight() != 1) {
      json.writeNumberProperty("weight", instance.weight());
    }
    if (instance.status() == Status.WARNING) {
      json.writeBooleanProperty("warning", true);
    }
    json.writeEndObject();
  }

  private static void writeUnlessEmpty(JsonGenerator json, String name, String text) {
    if (!text.isEmpty()) {
      json.writeStringProperty(name, text);
    }
  }

  /// Returns the instances in a row, or null if any is malformed or exceeds a limit.
  static @Nullable List<ExportedInstance> decode(String service, String json) {
    try {
      if (!(Json.parse(json) instanceof List<?> list)
          || list.size() > Summary.INSTANCES_MAX
          || json.length() > CHARS_MAX * Math.max(1, list.size())) {
        return null;
      }
      var instances = new ArrayList<ExportedInstance>();
      for (Object each : list) {
        ExportedInstance instance = each instanceof Map<?, ?> fields ? of(service, fields) : null;
        if (instance == null) {
          return null;
        }
        instances.add(instance);
      }
      return instances;
    } catch (InvalidDefinitionException _) {
      return null;
    }
  }

  private static @Nullable ExportedInstance of(String name, Map<?, ?> fields) {
    if (!(fields.get("node") instanceof String node && Names.isNodeName(node))
        || !(fields.get("node_address") instanceof String host && Names.isHost(host))
        || !(fields.get("id") instanceof String id && !id.isEmpty())
        || !(get(fields, "address", "") instanceof String address)
        || !(address.isEmpty() || Names.isHost(address))
        || !(get(fields, "port", 0L) instanceof Long port && isUnsignedShort(port))
        || !(get(fields, "weight", 1L) instanceof Long weight && isUnsignedShort(weight))
        || !(get(fields, "node_wan", host) instanceof String nodeWan && Names.isHost(nodeWan))
        || !(get(fields, "wan", "") instanceof String wan && (wan.isEmpty() || Names.isHost(wan)))
        || !(get(fields, "wan_port", 0L) instanceof Long wanPort && isUnsignedShort(wanPort))
        || !(get(fields, "tags", List.of()) instanceof List<?> tags && tags.size() <= TAGS_MAX)
        || !(get(fields, "meta", Map.of()) instanceof Map<?, ?> pairs)
        || pairs.size() > DefinitionLimits.META_ENTRIES_MAX) {
      return null;
    }
    Status status = Boolean.TRUE.equals(fields.get("warning")) ? Status.WARNING : Status.PASSING;
    int passingWeight = Math.max(status == Status.WARNING ? 1 : 0, weight.intValue());
    var meta = new TreeMap<String, String>();
    pairs.forEach((key, value) -> meta.put(String.valueOf(key), String.valueOf(value)));
    var service =
        new Service(
            id,
            name,
            tags.stream().map(String::valueOf).toList(),
            address,
            port.intValue(),
            meta,
            new Service.Weights(passingWeight, weight.intValue()),
            fields.containsKey("wan_port")
                ? new Service.Extras(
                    Map.of(WAN, new Service.TaggedAddress(wan, wanPort.intValue())),
                    List.of(),
                    "",
                    "",
                    "",
                    false)
                : Service.Extras.NONE);
    return new ExportedInstance(
        new Node(node, Node.idOf(node), host, "", Map.of(WAN, nodeWan), Map.of()),
        service,
        List.of(Check.of("service:" + id, id, status)));
  }

  /// Returns the instance in a datacenter, with its WAN addresses in place of the others if `isWan`.
  ExportedInstance in(String datacenter, boolean isWan) {
    String nodeWan = isWan ? node.taggedAddresses().getOrDefault(WAN, "") : "";
    Service.TaggedAddress wan = isWan ? service.extras().taggedAddresses().get(WAN) : null;
    return new ExportedInstance(
        new Node(
            node.name(),
            node.id(),
            nodeWan.isEmpty() ? node.address() : nodeWan,
            datacenter,
            node.taggedAddresses(),
            node.meta()),
        wan == null
            ? service
            : new Service(
                service.id(),
                service.name(),
                service.tags(),
                wan.address().isEmpty() ? service.address() : wan.address(),
                wan.port() == 0 ? service.port() : wan.port(),
                service.meta(),
                service.weights(),
                service.extras()),
        checks);
  }

  /// Returns what identifies the instance within its region.
  String key() {
    return Detail.key(node.name(), service.id());
  }

  private static Object get(Map<?, ?> fields, String name, Object ifAbsent) {
    Object value = fields.get(name);
    return value == null ? ifAbsent : value;
  }

  private static boolean isUnsignedShort(long number) {
    return number >= 0 && number <= Names.PORT_MAX;
  }
}

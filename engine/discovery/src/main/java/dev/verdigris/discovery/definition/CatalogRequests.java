package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses the bodies of `catalog/register`, `catalog/deregister` and `agent/check/update`. The
/// parameter `onIgnored` is called for each field that is set and has no effect.
public final class CatalogRequests {
  /// @param keepNode whether to leave an existing node unchanged
  public record Registration(
      Node node, boolean keepNode, @Nullable Service service, List<Check> checks) {}

  /// An absent value is empty. Without a service ID or a check ID, the whole node is meant.
  public record Deregistration(String node, String datacenter, String serviceId, String checkId) {}

  public record CheckUpdate(Status status, String output) {}

  private CatalogRequests() {}

  public static CheckUpdate parseCheckUpdate(@Nullable Object body)
      throws InvalidDefinitionException {
    var json = new Fields(body, "");
    var update =
        new CheckUpdate(status(json, json.name("Status")), json.text("Output", Integer.MAX_VALUE));
    json.rejectUnknown();
    return update;
  }

  /// @param datacenter applies if the body has none
  public static Registration parseRegistration(
      @Nullable Object body, String datacenter, Runnable onIgnored)
      throws InvalidDefinitionException {
    var json = new Fields(body, "");
    boolean keepNode = json.flag("SkipNodeUpdate");
    Node node = node(json, datacenter, keepNode);
    Object serviceJson = json.take("Service");
    Service service = serviceJson == null ? null : service(serviceJson, onIgnored);
    var checks = new ArrayList<Check>();

    for (Object each : json.list("Checks", DefinitionLimits.CHECKS_PER_SERVICE_MAX)) {
      checks.add(check(new Fields(each, "Checks[" + checks.size() + "]"), node, onIgnored));
    }
    if (json.has("Check")) {
      checks.add(check(json.object("Check"), node, onIgnored));
    }
    finish(json, onIgnored, "Locality", "WriteRequest", "Token");
    return new Registration(node, keepNode, service, checks);
  }

  /// @param datacenter applies if the body has none
  public static Deregistration parseDeregistration(
      @Nullable Object body, String datacenter, Runnable onIgnored)
      throws InvalidDefinitionException {
    var json = new Fields(body, "");
    var target =
        new Deregistration(
            required(json, "Node", ""),
            orElse(json.name("Datacenter"), datacenter),
            json.name("ServiceID"),
            json.name("CheckID"));
    finish(json, onIgnored, "Address", "WriteRequest", "Token");
    return target;
  }

  private static Node node(Fields json, String datacenter, boolean keepNode)
      throws InvalidDefinitionException {
    String name = required(json, "Node", "");
    return new Node(
        name,
        orElse(json.name("ID"), Node.idOf(name)),
        // A node that is kept needs no address. If it turns out to be new, its name is its address.
        required(json, "Address", keepNode ? name : ""),
        required(json, "Datacenter", datacenter),
        strings(json, "TaggedAddresses"),
        strings(json, "NodeMeta"));
  }

  private static Map<String, String> strings(Fields json, String key)
      throws InvalidDefinitionException {
    var strings = new HashMap<String, String>();
    for (var each : json.map(key, DefinitionLimits.ELEMENTS_MAX).entrySet()) {
      String path = key + "." + each.getKey();
      strings.put(
          each.getKey(), Fields.text(path, each.getValue(), DefinitionLimits.TEXT_CHARS_MAX));
    }
    return strings;
  }

  private static String required(Fields json, String key, String absent)
      throws InvalidDefinitionException {
    String name = orElse(json.name(key), absent);
    if (name.isEmpty()) {
      throw new InvalidDefinitionException(json.pathOf(key) + " is required");
    }
    return name;
  }

  /// The catalog's form of a service has its name in `Service`, and may be a copy of a response.
  private static Service service(Object value, Runnable onIgnored)
      throws InvalidDefinitionException {
    if (!(value instanceof Map<?, ?> written)) {
      throw Fields.mismatch("Service", "a JSON object", value);
    }
    var renamed = new LinkedHashMap<String, @Nullable Object>();
    written.forEach((key, field) -> {
      String name = String.valueOf(key);
      // The Go client sends weights of 0 if none are set.
      if (!(name.equalsIgnoreCase("Weights") && Fields.isZero(field))) {
        renamed.put(name.equalsIgnoreCase("Service") ? "Name" : name, field);
      }
    });
    var json = new Fields(renamed, "Service");

    Service service = ServiceParser.service(json);
    if (service.name().isEmpty()) {
      throw new InvalidDefinitionException("Service.Service is required");
    }
    finish(json, onIgnored, "ContentHash", "Datacenter");
    return service;
  }

  private static Check check(Fields json, Node node, Runnable onIgnored)
      throws InvalidDefinitionException {
    String name = json.name("Name");
    String id = orElse(json.name("CheckID"), name);
    if (id.isEmpty()) {
      throw new InvalidDefinitionException(json.pathOf("CheckID") + " is required");
    }
    String owner = orElse(json.name("Node"), node.name());
    if (!owner.equalsIgnoreCase(node.name())) {
      throw json.invalid("Node", "the registered node, " + node.name(), owner);
    }
    var check =
        new Check(
            id,
            orElse(name, id),
            json.name("ServiceID"),
            json.name("Type"),
            status(json, orElse(json.name("Status"), Status.CRITICAL.label())),
            json.text("Output", Integer.MAX_VALUE),
            json.text("Notes", DefinitionLimits.BODY_CHARS_MAX),
            0,
            ExternalDefinition.read(json.object("Definition")));
    json.rejectIfSet("there is no service mesh", "ExposedPort");
    finish(json, onIgnored, "ServiceName", "ServiceTags", "Interval", "Timeout");
    return check;
  }

  private static Status status(Fields json, String label) throws InvalidDefinitionException {
    Status status = Status.parse(label);
    if (status == null) {
      throw json.invalid("Status", "passing, warning or critical", label);
    }
    return status;
  }

  /// Skips `ignored` and the indexes, which a client may send back, and rejects unknown fields.
  private static void finish(Fields json, Runnable onIgnored, String... ignored)
      throws InvalidDefinitionException {
    json.ignore(onIgnored, ignored);
    json.ignore(onIgnored, "CreateIndex", "ModifyIndex");
    json.requireDefaultScope();
    json.rejectIfSet("there is no cluster peering", "PeerName");
    json.rejectUnknown();
  }

  private static String orElse(String value, String absent) {
    return value.isEmpty() ? absent : value;
  }
}

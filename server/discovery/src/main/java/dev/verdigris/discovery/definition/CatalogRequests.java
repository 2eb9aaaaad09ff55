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

/// Parses the bodies of `catalog/register`, `catalog/deregister` and `agent/check/update`.
public final class CatalogRequests {
  /// @param keepNode whether to leave an existing node unchanged
  public record Registration(
      Node node, boolean keepNode, @Nullable Service service, List<Check> checks) {}

  /// An absent value is empty. Without a service ID or a check ID, the whole node is meant.
  public record Deregistration(String node, String datacenter, String serviceId, String checkId) {}

  public record CheckUpdate(Status status, String output) {}

  private CatalogRequests() {}

  public static CheckUpdate parseCheckUpdate(byte[] body) throws InvalidDefinitionException {
    var json = new Fields(Definitions.parseJson(body), "");
    var update =
        new CheckUpdate(status(json, json.name("Status")), json.text("Output", Integer.MAX_VALUE));
    json.rejectUnknown();
    return update;
  }

  /// @param datacenter applies if the body has none
  public static Registration parseRegistration(byte[] body, String datacenter)
      throws InvalidDefinitionException {
    var json = new Fields(Definitions.parseJson(body), "");
    boolean keepNode = json.flag("SkipNodeUpdate");
    Node node = node(json, datacenter, keepNode);
    Object serviceJson = json.take("Service");
    Service service = serviceJson == null ? null : service(serviceJson);
    var checks = new ArrayList<Check>();
    if (json.has("Check")) {
      checks.add(check(json.object("Check"), node));
    }
    for (Object each : json.list("Checks", DefinitionLimits.CHECKS_PER_SERVICE_MAX)) {
      checks.add(check(new Fields(each, "Checks[" + checks.size() + "]"), node));
    }
    json.rejectIfSet("set it on the service", "Locality");
    rejectOthers(json);
    return new Registration(node, keepNode, service, checks);
  }

  /// @param datacenter applies if the body has none
  public static Deregistration parseDeregistration(byte[] body, String datacenter)
      throws InvalidDefinitionException {
    var json = new Fields(Definitions.parseJson(body), "");
    var target =
        new Deregistration(
            nodeName(json, "Node", ""),
            orElse(json.name("Datacenter"), datacenter),
            json.name("ServiceID"),
            json.name("CheckID"));
    json.take("Address"); // Obsolete, but the Go client still sends it.
    rejectOthers(json);
    return target;
  }

  private static Node node(Fields json, String datacenter, boolean keepNode)
      throws InvalidDefinitionException {
    String name = nodeName(json, "Node", "");
    String written = json.name("Address");
    // A node that is kept needs no address. If it turns out to be new, its name is its address.
    String address = keepNode ? orElse(written, name) : written;
    var tagged = new HashMap<String, String>();
    for (var each : json.map("TaggedAddresses", DefinitionLimits.ELEMENTS_MAX).entrySet()) {
      String path = "TaggedAddresses." + each.getKey();
      tagged.put(
          each.getKey(), Fields.text(path, each.getValue(), DefinitionLimits.NAME_CHARS_MAX));
    }
    if (!Names.isHost(address)) {
      throw json.invalid("Address", "an IP address or a host name", written);
    }
    return new Node(
        name,
        orElse(json.name("ID"), Node.idOf(name)),
        address,
        nodeName(json, "Datacenter", datacenter),
        tagged,
        ServiceParser.meta(json, "NodeMeta"));
  }

  private static String nodeName(Fields json, String key, String absent)
      throws InvalidDefinitionException {
    String name = orElse(json.name(key), absent);
    if (!Names.isNodeName(name)) {
      throw json.invalid(key, "a name of letters, digits, -, _ and dots", name);
    }
    return name;
  }

  /// The catalog's form of a service has its name in `Service`, and may be a copy of a response.
  private static Service service(Object value) throws InvalidDefinitionException {
    if (!(value instanceof Map<?, ?> written)) {
      throw Fields.mismatch("Service", "a JSON object", value);
    }
    var renamed = new LinkedHashMap<String, @Nullable Object>();
    written.forEach(
        (key, field) -> {
          String name = String.valueOf(key);
          // The Go client sends weights of 0 if none are set.
          if (!(name.equalsIgnoreCase("Weights") && Fields.isZero(field))) {
            renamed.put(name.equalsIgnoreCase("Service") ? "Name" : name, field);
          }
        });
    var json = new Fields(renamed, "Service");
    skipDerived(json, "ContentHash", "Datacenter");
    return ServiceParser.service(json);
  }

  private static Check check(Fields json, Node node) throws InvalidDefinitionException {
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
            json.text("Output", DefinitionLimits.TEXT_CHARS_MAX),
            json.text("Notes", DefinitionLimits.TEXT_CHARS_MAX),
            0);
    if (json.take("Definition") instanceof Map<?, ?> definition
        && !definition.values().stream()
            .allMatch(each -> Fields.isZero(each) || "0s".equals(each))) {
      throw new InvalidDefinitionException(
          json.pathOf("Definition")
              + " is not supported: nothing runs the checks of an external node; register the"
              + " service with agent/service/register instead");
    }
    json.rejectIfSet("there is no service mesh", "ExposedPort");
    skipDerived(json, "ServiceName", "ServiceTags");
    rejectOthers(json);
    return check;
  }

  private static Status status(Fields json, String label) throws InvalidDefinitionException {
    Status status = Status.parse(label);
    if (status == null) {
      throw json.invalid("Status", "passing, warning or critical", label);
    }
    return status;
  }

  /// Skips fields that the server computes, and that a client may send back.
  private static void skipDerived(Fields json, String... keys) {
    json.take("CreateIndex");
    json.take("ModifyIndex");
    for (String key : keys) {
      json.take(key);
    }
  }

  private static void rejectOthers(Fields json) throws InvalidDefinitionException {
    json.rejectIfSet(
        "there are no namespaces, partitions or cluster peering",
        "Namespace",
        "Partition",
        "PeerName");
    json.rejectIfSet("send the token in the header X-Consul-Token", "WriteRequest");
    json.rejectUnknown();
  }

  private static String orElse(String value, String absent) {
    return value.isEmpty() ? absent : value;
  }
}

package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Service;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Reads the definition of a service instance.
final class ServiceParser {
  static final int WEIGHT_MAX = 65_535;

  private static final Pattern BRACKETED_IPV6 =
      Pattern.compile("^\\[([\\p{XDigit}.]*:[\\p{XDigit}:.]*)]$");

  private static final String NO_MESH = "there is no service mesh";

  private ServiceParser() {}

  static ServiceDefinition read(Fields json, boolean allowScripts)
      throws InvalidDefinitionException {
    Object single = json.take("Check");
    var listed = new LinkedHashMap<String, Object>();
    if (single != null && !Fields.isZero(single)) {
      listed.put(json.pathOf("Check"), single);
    }
    int position = 0;
    for (Object each : json.list("Checks", DefinitionLimits.CHECKS_PER_SERVICE_MAX)) {
      String path = json.pathOf("Checks") + "[" + position++ + "]";
      if (each != null && !Fields.isZero(each)) {
        listed.put(path, each);
      }
    }
    Service service = service(json);
    json.rejectUnknown();
    if (service.name().isEmpty()) {
      throw new InvalidDefinitionException(json.pathOf("Name") + " is required");
    }
    var checks = new LinkedHashMap<String, CheckDefinition>();
    int number = 0;
    for (Map.Entry<String, Object> each : listed.entrySet()) {
      number++;
      String defaultId = "service:" + service.id() + (listed.size() == 1 ? "" : ":" + number);
      CheckDefinition check =
          CheckParser.embedded(
              new Fields(each.getValue(), each.getKey()), service, defaultId, allowScripts);
      checks.put(check.id(), check); // As in Consul, the last one with an ID counts.
    }
    return new ServiceDefinition(service, List.copyOf(checks.values()));
  }

  /// Reads the fields other than the checks. The name is empty if it is missing.
  static Service service(Fields json) throws InvalidDefinitionException {
    String name = json.name("Name").intern();
    String id = json.name("ID");
    json.rejectIfSet(NO_MESH, "Kind", "Proxy");
    Fields connect = json.object("Connect");
    connect.rejectIfSet(NO_MESH, "Native");
    if (connect.has("SidecarService")) { // an empty object asks for a default sidecar
      throw new InvalidDefinitionException(
          connect.pathOf("SidecarService") + " is not supported: " + NO_MESH);
    }
    connect.rejectUnknown();
    json.requireDefaultScope();
    json.take("Token"); // Consul's agent uses it to write to its servers
    var service =
        new Service(
            id.isEmpty() ? name : id,
            name,
            json.texts("Tags", DefinitionLimits.TAGS_MAX, DefinitionLimits.TAG_CHARS_MAX),
            address(json.pathOf("Address"), json.name("Address")),
            0,
            meta(json, "Meta"),
            weights(json.object("Weights")),
            extras(json));
    int port = json.integer("Port", 0, Names.PORT_MAX, 0);

    for (Service.NamedPort each : service.extras().ports()) {
      port = port == 0 && each.isDefault() ? each.port() : port;
    }
    return new Service(
        service.id(),
        name,
        service.tags(),
        service.address(),
        port,
        service.meta(),
        service.weights(),
        service.extras());
  }

  /// An address need not be a host: programs also store URLs and socket paths in it.
  static String address(String path, String written) throws InvalidDefinitionException {
    String address = BRACKETED_IPV6.matcher(written).replaceFirst("$1");
    if (address.equals("0.0.0.0") || address.equals("::")) {
      throw Fields.mismatch(path, "an address that clients can connect to", written);
    }
    return address;
  }

  static Map<String, String> meta(Fields json, String key) throws InvalidDefinitionException {
    var meta = new HashMap<String, String>();
    for (var each : json.map(key, DefinitionLimits.META_ENTRIES_MAX).entrySet()) {
      if (!Names.isMetaKey(each.getKey())) {
        throw Fields.mismatch(
            "a key of " + json.pathOf(key),
            "at most "
                + DefinitionLimits.META_KEY_CHARS_MAX
                + " letters, digits, - and _, without the prefix consul-",
            each.getKey());
      }
      String path = json.pathOf(key + "." + each.getKey());
      meta.put(
          each.getKey(), Fields.text(path, each.getValue(), DefinitionLimits.META_VALUE_CHARS_MAX));
    }
    return meta;
  }

  private static Service.Weights weights(Fields json) throws InvalidDefinitionException {
    var weights =
        new Service.Weights(
            json.integer("Passing", 1, WEIGHT_MAX, 1), json.integer("Warning", 0, WEIGHT_MAX, 1));
    json.rejectUnknown();
    return weights.equals(Service.Weights.DEFAULT) ? Service.Weights.DEFAULT : weights;
  }

  static Service.Extras extras(Fields json) throws InvalidDefinitionException {
    var addresses = new HashMap<String, Service.TaggedAddress>();
    for (var each : json.map("TaggedAddresses", DefinitionLimits.ELEMENTS_MAX).entrySet()) {
      var entry =
          new Fields(
              "".equals(each.getValue()) ? Map.of() : each.getValue(),
              json.pathOf("TaggedAddresses." + each.getKey()));
      addresses.put(
          each.getKey(),
          new Service.TaggedAddress(
              entry.name("Address"), entry.integer("Port", 0, Names.PORT_MAX, 0)));
      entry.rejectUnknown();
    }
    var ports = new ArrayList<Service.NamedPort>();
    for (Object each : json.list("Ports", DefinitionLimits.ELEMENTS_MAX)) {
      var entry = new Fields(each, json.pathOf("Ports") + "[" + ports.size() + "]");
      ports.add(
          new Service.NamedPort(
              entry.name("Name"),
              entry.integer("Port", 0, Names.PORT_MAX, 0),
              entry.flag("Default")));
      entry.rejectUnknown();
    }
    Fields locality = json.object("Locality");
    var extras =
        new Service.Extras(
            addresses,
            ports,
            json.name("SocketPath"),
            locality.name("Region"),
            locality.name("Zone"),
            json.flag("EnableTagOverride"));
    locality.rejectUnknown();
    return extras.equals(Service.Extras.NONE) ? Service.Extras.NONE : extras;
  }
}

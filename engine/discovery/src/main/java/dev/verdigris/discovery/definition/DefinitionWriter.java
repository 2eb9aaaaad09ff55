package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts definitions to the JSON values that [Definitions] parses.
public final class DefinitionWriter {
  private DefinitionWriter() {}

  public static Map<String, Object> service(Service service) {
    var json = new SparseObject();
    json.put("ID", service.id());
    json.put("Name", service.name());
    json.put("Tags", service.tags());
    json.put("Address", service.address());
    json.put("Port", service.port());
    if (!service.meta().isEmpty()) {
      json.putAlways("Meta", service.meta());
    }
    if (!service.weights().equals(Service.Weights.DEFAULT)) {
      json.putAlways(
          "Weights",
          pair("Passing", service.weights().passing(), "Warning", service.weights().warning())
              .fields);
    }
    putExtras(json, service.extras());
    return json.fields;
  }

  /// Returns the JSON text of the column `extras`.
  public static String extras(Service.Extras extras) {
    var json = new SparseObject();
    putExtras(json, extras);
    return Json.write(json.fields);
  }

  private static void putExtras(SparseObject json, Service.Extras extras) {
    var addresses = new TreeMap<String, Object>();
    extras
        .taggedAddresses()
        .forEach((tag, each) ->
            addresses.put(tag, pair("Address", each.address(), "Port", each.port()).fields));
    if (!addresses.isEmpty()) {
      json.putAlways("TaggedAddresses", addresses);
    }
    var ports = new ArrayList<Object>();
    for (Service.NamedPort each : extras.ports()) {
      SparseObject port = pair("Name", each.name(), "Port", each.port());
      port.put("Default", each.isDefault());
      ports.add(port.fields);
    }
    json.put("Ports", ports);
    json.put("SocketPath", extras.socketPath());
    if (!extras.region().isEmpty() || !extras.zone().isEmpty()) {
      json.putAlways("Locality", pair("Region", extras.region(), "Zone", extras.zone()).fields);
    }
    json.put("EnableTagOverride", extras.enableTagOverride());
  }

  /// A maintenance check has no JSON form that [Definitions] accepts.
  public static Map<String, Object> check(CheckDefinition check) {
    var json = new SparseObject();
    json.put("ID", check.id());
    json.put("Name", check.name());
    json.put("ServiceID", check.serviceId());
    json.put("Notes", check.notes());
    json.put(
        "Status", check.initialStatus() == Status.CRITICAL ? "" : check.initialStatus().label());
    switch (check.probe()) {
      case Probe.Http http -> {
        json.put("HTTP", http.url().toString());
        json.put("Method", http.method().equals("GET") ? "" : http.method());
        if (!http.headers().isEmpty()) {
          json.putAlways("Header", http.headers());
        }
        json.put("Body", http.body());
        json.put("DisableRedirects", !http.followRedirects());
        putTls(json, http.tls());
      }
      case Probe.Tcp tcp -> {
        json.put("TCP", Names.hostAndPort(tcp.host(), tcp.port()));
        json.put("TCPUseTLS", tcp.tls() != null);
        putTls(json, tcp.tls());
      }
      case Probe.Grpc grpc -> {
        json.put("GRPC", grpc.target());
        json.put("GRPCUseTLS", grpc.tls() != null);
        putTls(json, grpc.tls());
      }
      case Probe.Script script -> json.put("Args", script.arguments());
      case Probe.Ttl ttl -> json.put("TTL", GoDuration.format(ttl.ttl()));
      case Probe.Alias(String node, String serviceId) -> {
        json.put("AliasNode", node);
        json.put("AliasService", serviceId);
      }
      case Probe.Maintenance _ -> {}
    }
    if (check.probe() instanceof Probe.Periodic periodic) {
      json.put("Interval", GoDuration.format(periodic.schedule().interval()));
      json.put("Timeout", GoDuration.format(periodic.schedule().timeout()));
    }
    if (!check.thresholds().equals(CheckDefinition.Thresholds.IMMEDIATE)) {
      json.put("SuccessBeforePassing", check.thresholds().passing());
      json.put("FailuresBeforeWarning", check.thresholds().warning());
      json.put("FailuresBeforeCritical", check.thresholds().critical());
    }
    if (!check.deregisterAfter().isZero()) {
      json.put("DeregisterCriticalServiceAfter", GoDuration.format(check.deregisterAfter()));
    }
    return json.fields;
  }

  private static void putTls(SparseObject json, Probe.@Nullable Tls tls) {
    if (tls != null) {
      json.put("TLSServerName", tls.serverName());
      json.put("TLSSkipVerify", tls.skipVerify());
    }
  }

  private static SparseObject pair(String a, Object first, String b, Object second) {
    return new SparseObject(new TreeMap<>(Map.of(a, first, b, second)));
  }

  /// An object that omits the fields with a zero value, like Go's `omitempty`.
  private record SparseObject(Map<String, Object> fields) {
    SparseObject() {
      this(new LinkedHashMap<>());
    }

    void put(String key, Object value) {
      if (value instanceof String text ? !text.isEmpty() : !Fields.isZero(value)) {
        putAlways(key, value);
      }
    }

    void putAlways(String key, Object value) {
      fields.put(key, value);
    }
  }
}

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
    var json = new LinkedHashMap<String, Object>();
    put(json, "ID", service.id());
    put(json, "Name", service.name());
    put(json, "Tags", service.tags());
    put(json, "Address", service.address());
    put(json, "Port", service.port());
    if (!service.meta().isEmpty()) {
      json.put("Meta", service.meta());
    }
    if (!service.weights().equals(Service.Weights.DEFAULT)) {
      json.put(
          "Weights",
          sorted("Passing", service.weights().passing(), "Warning", service.weights().warning()));
    }
    json.putAll(extras(service.extras()));
    return json;
  }

  public static Map<String, Object> extras(Service.Extras extras) {
    var json = new LinkedHashMap<String, Object>();
    var addresses = new TreeMap<String, Object>();
    extras
        .taggedAddresses()
        .forEach(
            (tag, each) ->
                addresses.put(tag, sorted("Address", each.address(), "Port", each.port())));
    if (!addresses.isEmpty()) {
      json.put("TaggedAddresses", addresses);
    }
    var ports = new ArrayList<Object>();
    for (Service.NamedPort each : extras.ports()) {
      Map<String, Object> port = sorted("Name", each.name(), "Port", each.port());
      put(port, "Default", each.isDefault());
      ports.add(port);
    }
    put(json, "Ports", ports);
    put(json, "SocketPath", extras.socketPath());
    if (!extras.region().isEmpty() || !extras.zone().isEmpty()) {
      json.put("Locality", sorted("Region", extras.region(), "Zone", extras.zone()));
    }
    put(json, "EnableTagOverride", extras.enableTagOverride());
    return json;
  }

  /// A maintenance check has no JSON form that [Definitions] accepts.
  public static Map<String, Object> check(CheckDefinition check) {
    var json = new LinkedHashMap<String, Object>();
    put(json, "ID", check.id());
    put(json, "Name", check.name());
    put(json, "ServiceID", check.serviceId());
    put(json, "Notes", check.notes());
    put(
        json,
        "Status",
        check.initialStatus() == Status.CRITICAL ? "" : check.initialStatus().label());
    switch (check.probe()) {
      case Probe.Http http -> {
        put(json, "HTTP", http.url().toString());
        put(json, "Method", http.method().equals("GET") ? "" : http.method());
        if (!http.headers().isEmpty()) {
          json.put("Header", http.headers());
        }
        put(json, "Body", http.body());
        put(json, "DisableRedirects", !http.followRedirects());
        putTls(json, http.tls());
      }
      case Probe.Tcp tcp -> {
        put(json, "TCP", Names.hostAndPort(tcp.host(), tcp.port()));
        put(json, "TCPUseTLS", tcp.tls() != null);
        putTls(json, tcp.tls());
      }
      case Probe.Grpc grpc -> {
        put(json, "GRPC", grpc.target());
        put(json, "GRPCUseTLS", grpc.tls() != null);
        putTls(json, grpc.tls());
      }
      case Probe.Script script -> put(json, "Args", script.arguments());
      case Probe.Ttl ttl -> put(json, "TTL", GoDuration.format(ttl.ttl()));
      case Probe.Alias(String node, String serviceId) -> {
        put(json, "AliasNode", node);
        put(json, "AliasService", serviceId);
      }
      case Probe.Maintenance _ -> {}
    }
    if (check.probe() instanceof Probe.Periodic periodic) {
      put(json, "Interval", GoDuration.format(periodic.schedule().interval()));
      put(json, "Timeout", GoDuration.format(periodic.schedule().timeout()));
    }
    if (!check.thresholds().equals(CheckDefinition.Thresholds.IMMEDIATE)) {
      put(json, "SuccessBeforePassing", check.thresholds().passing());
      put(json, "FailuresBeforeWarning", check.thresholds().warning());
      put(json, "FailuresBeforeCritical", check.thresholds().critical());
    }
    if (!check.deregisterAfter().isZero()) {
      put(json, "DeregisterCriticalServiceAfter", GoDuration.format(check.deregisterAfter()));
    }
    return json;
  }

  private static void putTls(Map<String, Object> json, Probe.@Nullable Tls tls) {
    if (tls != null) {
      put(json, "TLSServerName", tls.serverName());
      put(json, "TLSSkipVerify", tls.skipVerify());
    }
  }

  private static void put(Map<String, Object> json, String key, Object value) {
    if (value instanceof String text ? !text.isEmpty() : !Fields.isZero(value)) {
      json.put(key, value);
    }
  }

  private static Map<String, Object> sorted(String a, Object first, String b, Object second) {
    return new TreeMap<>(Map.of(a, first, b, second));
  }
}

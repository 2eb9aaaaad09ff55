package dev.verdigris.consul;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.entries;
import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.objects;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The fields `Port` and `Ports` of a service. Consul's agent API and a node return both, but Consul
/// accepts only one of them, and its catalog returns only that one.
public final class ServicePorts {
  private ServicePorts() {}

  /// Returns `Port` if it is set, and otherwise the default among `Ports`, or 0.
  public static long portOf(@Nullable Object service) {
    long port = port(service);
    return port != 0 ? port : defaultPort(service);
  }

  /// Returns a copy that Consul accepts. It keeps `Ports` unless that would change the port.
  public static Map<String, @Nullable Object> withOneField(@Nullable Object service) {
    Map<String, @Nullable Object> copy = entries(service);
    long named = defaultPort(service);
    copy.remove(named != 0 && named == portOf(service) ? "Port" : "Ports");
    return copy;
  }

  private static long defaultPort(@Nullable Object service) {
    return objects(at(service, "Ports")).stream()
        .filter(each -> flag(each, "Default"))
        .mapToLong(ServicePorts::port)
        .findFirst()
        .orElse(0);
  }

  private static long port(@Nullable Object json) {
    return at(json, "Port") instanceof Number port ? port.longValue() : 0;
  }
}

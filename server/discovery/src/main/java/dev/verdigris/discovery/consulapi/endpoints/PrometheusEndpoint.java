package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.consulapi.http.Reply;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.http.Response;
import dev.verdigris.discovery.consulapi.http.Route;
import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.consulapi.json.ObjectType;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Prometheus HTTP service discovery, with the labels that `consul_sd` would derive.
record PrometheusEndpoint(Catalog catalog, CatalogReader reader) {
  private static final Pattern INVALID_IN_LABEL = Pattern.compile("\\W");

  private static final JsonType<List<Instance>> TARGET_GROUPS =
      JsonType.listOf(
          new ObjectType<Instance>()
              .field(
                  "targets",
                  ConsulJson.STRINGS,
                  each -> List.of(hostAndPort(each.address(), each.service().port())))
              .field("labels", ConsulJson.STRING_MAP, PrometheusEndpoint::labels));

  List<Route> routes() {
    return List.of(Route.get("prometheus/targets", this::targets));
  }

  private Reply targets(Request request) {
    List<String> names = request.values("service");
    Predicate<Instance> instances = reader.instances(request);
    boolean onlyPassing = request.flag("passing");
    Selector<Instance> selector = Selector.parse(request, ConsulJson.HEALTH_ENTRY);
    return reader.read(
        request,
        Topic.Listing.ALL,
        true,
        () -> {
          Predicate<Instance> selected = instances.and(selector.start());
          return Response.json(
              TARGET_GROUPS,
              catalog.services().stream()
                  .filter(each ->
                      names.isEmpty() || names.stream().anyMatch(each.name()::equalsIgnoreCase))
                  .flatMap(each -> CatalogReader.select(each, onlyPassing, selected))
                  .toList());
        });
  }

  static String hostAndPort(String host, int port) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  private static Map<String, String> labels(Instance instance) {
    Node node = instance.node();
    Service service = instance.service();
    var labels = new TreeMap<String, String>();
    put(labels, "address", node.address());
    put(labels, "dc", node.datacenter());
    put(labels, "health", ConsulJson.aggregatedStatus(instance));
    put(labels, "node", node.name());
    put(labels, "service", service.name());
    put(labels, "service_address", service.address());
    put(labels, "service_id", service.id());
    put(labels, "service_port", Integer.toString(service.port()));
    put(labels, "tags", "," + String.join(",", service.tags()) + ",");
    node.meta().forEach((key, value) -> put(labels, "metadata_" + key, value));
    node.taggedAddresses().forEach((key, value) -> put(labels, "tagged_address_" + key, value));
    service.meta().forEach((key, value) -> put(labels, "service_metadata_" + key, value));
    return labels;
  }

  private static void put(Map<String, String> labels, String name, String value) {
    labels.put("__meta_consul_" + INVALID_IN_LABEL.matcher(name).replaceAll("_"), value);
  }
}

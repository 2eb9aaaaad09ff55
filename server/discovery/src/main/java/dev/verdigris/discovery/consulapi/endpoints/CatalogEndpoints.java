package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.consulapi.http.Reply;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.http.Response;
import dev.verdigris.discovery.consulapi.http.Route;
import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.consulapi.json.ObjectType;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;

/// The reads of `/v1/catalog`.
record CatalogEndpoints(Catalog catalog, CatalogReader reader) {
  private record NodeServices(NodeView node, List<Instance> instances) {}

  private static final ObjectType<NodeServices> NODE =
      new ObjectType<NodeServices>().field("Node", ConsulJson.NODE, NodeServices::node);
  private static final JsonType<NodeServices> SERVICES_BY_ID =
      NODE.field("Services", JsonType.mapOf(ConsulJson.SERVICE), each -> byId(each.instances()));
  private static final JsonType<NodeServices> SERVICE_LIST =
      NODE.field("Services", JsonType.listOf(ConsulJson.SERVICE), NodeServices::instances);

  private static final Response NULL = Response.json(JsonGenerator::writeNull);
  private static final Response NO_SERVICE_LIST =
      Response.json(out ->
          out.writeStartObject()
              .writeNullProperty("Node")
              .writeNullProperty("Services")
              .writeEndObject());

  List<Route> routes() {
    return List.of(
        Route.get("catalog/datacenters", this::datacenters),
        Route.get("catalog/nodes", this::nodes),
        Route.get("catalog/services", this::services),
        Route.get("catalog/service/", this::service),
        Route.get("catalog/node/", request -> node(request, SERVICES_BY_ID, NULL)),
        Route.get(
            "catalog/node-services/", request -> node(request, SERVICE_LIST, NO_SERVICE_LIST)));
  }

  static Map<String, Instance> byId(List<Instance> instances) {
    var byId = new LinkedHashMap<String, Instance>();
    instances.forEach(each -> byId.put(each.service().id(), each));
    return byId;
  }

  private Reply datacenters(Request request) {

    reader.requireReady();
    return Response.json(ConsulJson.STRINGS, reader.datacenters());
  }

  private Reply nodes(Request request) {
    Predicate<Node> nodes = reader.nodes(request);
    return reader.list(
        request,
        Topic.Listing.NODES,
        ConsulJson.NODE,
        node -> node,
        (_, filter) ->
            catalog.nodes().stream()
                .filter(each -> nodes.test(each.node()) && Visibility.ofNode(request, each.name()))
                .filter(filter));
  }

  private Reply services(Request request) {
    boolean mayFailOver = request.peek("dc").isEmpty();
    Predicate<Node> anywhere = CatalogReader.nodesAnywhere(request);
    reader.requireReady();
    String datacenter = reader.datacenter(request);
    Selector<Instance> selector = Selector.parse(request, ConsulJson.CATALOG_ENTRY);
    // A filter could otherwise probe the fields of hidden nodes.
    Predicate<Instance> visible =
        each ->
            selector.filter() == null
                ? Visibility.ofService(request, each)
                : Visibility.ofInstance(request, each);
    return reader.read(
        request,
        Topic.Listing.SERVICES,
        true,
        () ->
            Response.json(
                JsonType.mapOf(ConsulJson.STRINGS),
                tagsByService(
                    datacenter,
                    mayFailOver,
                    visible.and(each -> anywhere.test(each.node())).and(selector.start()))));
  }

  /// Includes the services that have no local instance and fail over, so that a proxy keeps them.
  private Map<String, List<String>> tagsByService(
      String datacenter, boolean mayFailOver, Predicate<Instance> filter) {
    Collection<ServiceView> services = catalog.services();
    if (mayFailOver && !catalog.regions().isEmpty()) {
      services =
          Stream.concat(Stream.of(catalog), catalog.regions().stream())
              .flatMap(each -> each.services().stream())
              .map(each -> each.name().toLowerCase(Locale.ROOT))
              .distinct()
              .sorted()
              .map(catalog::service)
              .toList();
    }
    var tags = new LinkedHashMap<String, List<String>>();
    for (ServiceView service : services) {
      List<Instance> selected =
          service.instances().isEmpty()
              ? new Lookup(catalog, true)
                  .standby(service, false, filter).stream().findFirst().orElse(List.of())
              : service.instances().stream()
                  .filter(each -> each.node().datacenter().equalsIgnoreCase(datacenter))
                  .filter(filter)
                  .toList();
      if (!selected.isEmpty()) {
        tags.put(
            selected.getFirst().service().name(),
            selected.stream()
                .flatMap(each -> each.service().tags().stream())
                .distinct()
                .sorted()
                .toList());
      }
    }
    return tags;
  }

  private Reply service(Request request) {
    return reader.service(request, ConsulJson.CATALOG_ENTRY, false);
  }

  private Reply node(Request request, JsonType<NodeServices> type, Response ifUnknown) {
    String name = request.argument("a node name");
    Predicate<Node> nodes = reader.nodes(request);
    Selector<Instance> selector = Selector.parse(request, ConsulJson.SERVICE);
    return reader.read(
        request,
        new Topic.OfNode(name),
        true,
        () -> {
          NodeView node = catalog.node(name);
          if (node == null
              || !nodes.test(node.node())
              || !Visibility.ofNode(request, node.name())) {
            return ifUnknown;
          }
          List<Instance> instances =
              catalog.instancesOn(name).stream()
                  .filter(each -> Visibility.ofService(request, each))
                  .filter(selector.start())
                  .toList();
          return Response.json(type, new NodeServices(node, instances));
        });
  }
}

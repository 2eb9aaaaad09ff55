package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.consulapi.http.Reply;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.http.Route;
import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// `/v1/health`.
record HealthEndpoints(Catalog catalog, CatalogReader reader, JsonType<Instance> entry) {
  HealthEndpoints(Catalog catalog, CatalogReader reader) {
    this(catalog, reader, ConsulJson.HEALTH_ENTRY.writtenBy(new HealthEntryWriter()::write));
  }

  List<Route> routes() {
    return List.of(
        Route.get("health/service/", this::service),
        Route.get("health/checks/", this::serviceChecks),
        Route.get("health/node/", this::nodeChecks),
        Route.get("health/state/", this::checksInState));
  }

  private Reply service(Request request) {
    return reader.service(request, entry, Boolean.TRUE.equals(request.bool("passing")));
  }

  private Reply serviceChecks(Request request) {
    String name = request.argument("a service name");
    return checks(
        request,
        new Topic.OfService(name),
        () -> catalog.service(name).instances().stream().flatMap(CheckEntry::of));
  }

  private Reply nodeChecks(Request request) {
    String name = request.argument("a node name");
    return checks(
        request,
        new Topic.OfNode(name),
        () ->
            Stream.ofNullable(catalog.node(name)).flatMap(node -> CheckEntry.allOn(node, catalog)));
  }

  private Reply checksInState(Request request) {
    String state = request.argument("a check state");

    return checks(
        request,
        Topic.Listing.ALL,
        () ->
            catalog.nodes().stream()
                .flatMap(node -> CheckEntry.allOn(node, catalog))
                .filter(
                    each -> state.equals("any") || each.check().status().label().equals(state)));
  }

  private Reply checks(Request request, Topic topic, Supplier<Stream<CheckEntry>> checks) {
    Predicate<Node> nodes = reader.nodes(request);
    return reader.list(
        request,
        topic,
        ConsulJson.CHECK,
        CheckEntry::node,
        (_, filter) ->
            checks
                .get()
                .filter(each -> nodes.test(each.node().node()) && Visibility.ofCheck(request, each))
                .filter(filter));
  }
}

package dev.verdigris.discovery.admin;

import dev.verdigris.access.Access;
import dev.verdigris.access.Identity;
import dev.verdigris.access.Resource;
import dev.verdigris.access.Role;
import dev.verdigris.component.WebRoute;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.frontend.WebResponses;
import dev.verdigris.discovery.loader.SqlServices;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.json.JsonBytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/// Lists the instances of SQL services for the web console, which reads the others with SQL.
public final class SqlInstancesRoute {
  /// At this size, a response ends without the remaining instances.
  private static final int RESPONSE_BYTES_MAX = 8 << 20;

  private final Catalog catalog;
  private final SqlServices sqlServices;

  private SqlInstancesRoute(Catalog catalog, SqlServices sqlServices) {
    this.catalog = catalog;
    this.sqlServices = sqlServices;
  }

  public static WebRoute of(Catalog catalog, SqlServices sqlServices) {
    var route = new SqlInstancesRoute(catalog, sqlServices);
    return new WebRoute("POST", "/v1/discovery/sql-instances", Role.READ, route::handle);
  }

  private WebRoute.Response handle(WebRoute.Request request) {
    Identity user = Objects.requireNonNull(request.user());
    for (Resource resource : List.of(Resource.SERVICE, Resource.NODE)) {
      if (!user.allowsAll(Access.READ, resource, "")) {
        return WebResponses.error(403, user.describeRefusal(Access.READ, resource, "*"));
      }
    }
    if (!sqlServices.isConfigured()) {
      return respond(List.of(), "");
    } else if (!catalog.isReady()) {
      return respond(List.of(), "this node has not caught up with the cluster yet");
    }
    List<String> nodes = request.parameters().getOrDefault("node", List.of());
    boolean onlyFailing = request.parameters().containsKey("failing");
    return respond(
        select(each ->
            (nodes.isEmpty() || nodes.contains(each.node().name()))
                && !(onlyFailing && each.status() == Status.PASSING)),
        catalog.isComplete(Topic.Listing.ALL) ? "" : catalog.incompleteReason());
  }

  /// Returns the worst instances first, so that a truncated response has them.
  private List<Instance> select(Predicate<Instance> selector) {
    var found = new ArrayList<Instance>();
    for (ServiceView service : catalog.services()) {
      if (catalog.isComplete(new Topic.OfService(service.name()))) {
        service.instances().stream()
            .filter(each -> each.isFromSql() && selector.test(each))
            .forEach(found::add);
      }
    }
    found.sort(Comparator.comparing(Instance::status).reversed());
    return found;
  }

  private static WebRoute.Response respond(List<Instance> instances, String error) {
    var json = new JsonBytes().raw("{\"instances\":[");
    for (int i = 0; i < instances.size() && json.length() < RESPONSE_BYTES_MAX; i++) {
      String instance = Json.write(ServiceCommands.describe(instances.get(i), null).toJson());
      json.raw(i == 0 ? "" : ",").raw(instance.getBytes(StandardCharsets.UTF_8));
    }
    json.raw("],\"total\":").number(instances.size()).raw(",\"error\":").string(error).raw('}');
    return WebResponses.encodedJson(json.toByteArray());
  }
}

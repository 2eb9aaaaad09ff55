package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.consulapi.http.Reply;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.http.Response;
import dev.verdigris.discovery.consulapi.http.Route;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.discovery.queries.QueryStore;
import dev.verdigris.discovery.registry.Registry;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The list of all routes.
public final class Endpoints {
  /// What the endpoints need of this node besides its catalog. Thread-safe.
  public interface Agent {
    /// Returns the version of Verdigris.
    String version();

    int gossipPort();

    /// Returns the configured addresses of the DNS server.
    List<InetSocketAddress> dnsAddresses();

    /// Returns whether an instance is registered with this node, and not only mirrored.
    boolean isRegistered(String instanceId);

    /// See [Registry#latestOutput].
    @Nullable String latestOutput(String checkId);

    /// See [Registry#leftNodes].
    Set<String> leftNodes();

    /// Catches up with reachable peers. Blocks for a short time at most.
    void sync();

    /// Reads the configuration and the definition files again, and returns the errors.
    List<String> reload();

    /// Declares that a failed node is permanently gone. Blocks.
    void removeMember(String node);
  }

  private Endpoints() {}

  public static List<Route> routes(
      Catalog catalog, Registry registry, KvStore kv, QueryStore queries, Agent agent) {
    var sync = new SharedSync(agent::sync);
    var reader = new CatalogReader(catalog, sync);
    var routes = new ArrayList<>(catalogReads(catalog, sync));
    routes.addAll(new AgentEndpoints(catalog, reader, agent).routes());
    routes.addAll(new RegistrationEndpoints(catalog, registry, reader, agent).routes());
    routes.addAll(new KvEndpoints(kv, reader).routes());
    routes.addAll(new QueryEndpoints(catalog, reader, queries).routes());
    routes.addAll(emptyLists(reader));
    routes.addAll(rejectedRoutes());
    return routes;
  }

  /// Returns the routes that read this cluster's catalog or, if `dc` is another region, that one's.
  static List<Route> catalogReads(Catalog catalog, SharedSync sync) {
    var routes = new ArrayList<Route>();
    for (Route local : readsOf(catalog, sync)) {
      int position = routes.size();
      Function<Request, Reply> handler =
          request -> {
            Catalog region = catalog.isReady() ? catalog.region(request.peek("dc")) : null;
            Route route = region == null ? local : readsOf(region, sync).get(position);
            return route.handler().apply(request);
          };
      routes.add(
          local.path().equals("catalog/datacenters") ? local : Route.get(local.path(), handler));
    }
    return routes;
  }

  private static List<Route> readsOf(Catalog catalog, SharedSync sync) {
    var reader = new CatalogReader(catalog, sync);
    var routes = new ArrayList<>(new HealthEndpoints(catalog, reader).routes());
    routes.addAll(new CatalogEndpoints(catalog, reader).routes());
    routes.addAll(new PrometheusEndpoint(catalog, reader).routes());
    return routes;
  }

  /// Returns the lists of things that cannot be created here, and that are therefore empty.
  private static List<Route> emptyLists(CatalogReader reader) {
    Function<Request, Reply> empty =
        request -> {
          reader.datacenter(request);
          return reader.read(
              request,
              Topic.Listing.NODES,
              true,
              () -> Response.json(ConsulJson.STRINGS, List.of()));
        };
    return Stream.of(
            "session/list",
            "session/node/",
            "session/info/",
            "coordinate/nodes",
            "coordinate/datacenters",
            "event/list")
        .map(path -> Route.get(path, empty))
        .toList();
  }

  /// Returns the endpoints of Consul that have no equivalent, with the reason for each.
  private static List<Route> rejectedRoutes() {
    var routes = new ArrayList<Route>();
    routes.add(rejected("session/", ApiException.needsConsensus("a session or lock")));

    reject(
        routes,
        "there is no service mesh",
        "connect/",
        "agent/connect/",
        "config/",
        "discovery-chain/",
        "health/connect/",
        "health/ingress/",
        "catalog/connect/",
        "catalog/gateway-services/",
        "exported-services/");
    // Programs recognize this status and text, and then continue without ACLs.
    var noAcls =
        new ApiException(
            401, "ACL support disabled: manage tokens and policies with verdigris user");
    routes.add(rejected("acl/", noAcls));
    routes.add(rejected("agent/token/", noAcls));
    reject(routes, "there are no events; write a row and subscribe to a live query", "event/");
    reject(routes, "there are no network coordinates; sort with near=_agent", "coordinate/");
    reject(
        routes,
        "there are no namespaces, partitions or cluster peering",
        "namespace/",
        "namespaces/",
        "partition/",
        "partitions/",
        "peering/",
        "peerings/");
    reject(
        routes,
        "manage and monitor nodes with the verdigris command and its metrics",
        "operator/",
        "snapshot/",
        "agent/join/",
        "agent/monitor/",
        "agent/metrics/",
        "agent/host/");
    return routes;
  }

  private static void reject(List<Route> routes, String reason, String... paths) {
    for (String path : paths) {
      String endpoint = "/v1/" + path.substring(0, path.length() - 1);
      routes.add(
          rejected(path, ApiException.badRequest(endpoint + " is not supported: " + reason)));
    }
  }

  private static Route rejected(String path, ApiException rejection) {
    return new Route(
        Route.ANY_METHOD,
        path,
        Route.Permission.NONE,
        _ -> {
          throw rejection;
        });
  }
}

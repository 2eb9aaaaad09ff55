package dev.verdigris.http;

import dev.verdigris.access.Role;
import dev.verdigris.component.ClientObserver;
import dev.verdigris.http.message.RequestMemory;
import dev.verdigris.http.result.SpillSpace;
import dev.verdigris.http.transport.ConnectionSetup;
import dev.verdigris.http.transport.Dispatcher;
import dev.verdigris.http.transport.ExchangeRegistry;
import dev.verdigris.http.transport.RequestAuthenticator;
import dev.verdigris.http.transport.Route;
import dev.verdigris.http.transport.TransportLimits;
import dev.verdigris.http.transport.WriteBacklog;
import dev.verdigris.listener.HttpListener;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.node.runtime.Positions;
import dev.verdigris.store.ClientSql;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Serves the HTTP API of a node. See `docs/reference/http.md`.
///
/// Thread-safe.
public final class HttpServer implements AutoCloseable {
  /// Event loops perform I/O and handle only requests that take at most a millisecond.
  private static final int EVENT_LOOPS = 2;

  /// The concurrency limit of rarely used routes.
  private static final int RARE_ROUTE_PERMITS = 4;

  /// Unsent responses may use half of the request memory budget.
  private static final int WRITE_BACKLOG_DIVISOR = 2;

  private final ExchangeRegistry exchanges;
  private final List<Route> routes;
  private final RequestAuthenticator authenticator;
  private final ReplicationWaits waits;
  private final HttpListener listener;

  private HttpServer(
      ExchangeRegistry exchanges,
      List<Route> routes,
      RequestAuthenticator authenticator,
      ReplicationWaits waits,
      HttpListener listener) {
    this.waits = waits;
    this.authenticator = authenticator;
    this.exchanges = exchanges;
    this.routes = routes;
    this.listener = listener;
  }

  /// Starts a server that listens on all addresses in `config`. `store`, `live` and `healthSource`
  /// must outlive the server.
  ///
  /// @throws IOException if an address cannot be bound or the spill directory cannot be created
  public static HttpServer start(
      HttpConfig config,
      ClientSql store,
      LiveQueries live,
      Positions positions,
      HealthStatus.Source healthSource,
      ClientObserver listener)
      throws IOException {
    var waits = new ReplicationWaits(positions, healthSource);
    HttpLimits limits = config.limits();
    var exchanges =
        new ExchangeRegistry(
            new WriteBacklog(limits.requests().memoryBytes() / WRITE_BACKLOG_DIVISOR));
    List<Route> routes = routes(config, store, live, waits, healthSource, listener);
    var authenticator =
        new RequestAuthenticator(config.endpointName(), config.identities(), config.origins());
    HttpLimits.Requests requests = limits.requests();
    var memory =
        new RequestMemory(requests.memoryBytes(), requests.bytesMax(), requests.memoryWaitMax());
    var allRoutes = new ArrayList<>(routes);
    config.componentRoutes().forEach(each -> allRoutes.add(ComponentRouteHandler.toRoute(each)));
    var dispatcher = new Dispatcher(authenticator, allRoutes, memory);
    HttpListener http = listen(config, exchanges, dispatcher);
    return new HttpServer(exchanges, routes, authenticator, waits, http);
  }

  private static HttpListener listen(
      HttpConfig config, ExchangeRegistry exchanges, Dispatcher dispatcher) throws IOException {
    HttpLimits limits = config.limits();
    HttpLimits.Connections connections = limits.connections();
    var timeouts =
        new TransportLimits(
            connections.drainTimeout(),
            limits.requests().stallTimeout(),
            limits.results().stallTimeout());
    var listener =
        new HttpListener(
            "http",
            EVENT_LOOPS,
            new HttpListener.Limits(
                connections.openMax(), connections.idleTimeout(), connections.shutdownGrace()),
            new ConnectionSetup(exchanges, dispatcher, timeouts),
            config.sockets());
    listener.listen(
        "the HTTP API",
        config.bindAddresses(),
        config.tls(),
        (address, reason) -> "cannot listen on " + address + ": " + reason);
    listener.repeat(Duration.ofSeconds(1), exchanges::tick);
    return listener;
  }

  /// Changes the endpoint name that requests must match; see [HttpConfig]. Active requests are not
  /// affected.
  public void setEndpointName(@Nullable String endpointName) {
    authenticator.setEndpointName(endpointName);
  }

  private static List<Route> routes(
      HttpConfig config,
      ClientSql store,
      LiveQueries live,
      ReplicationWaits waits,
      HealthStatus.Source healthSource,
      ClientObserver listener)
      throws IOException {
    HttpLimits limits = config.limits();
    var space =
        new SpillSpace(
            config.spillDirectory(),
            limits.results().spillBytesMax(),
            limits.results().totalSpillBytesMax());
    var subscriptions =
        new SubscriptionHandler(live, new StreamAuthorizer(store), waits, limits.streams());
    int permits = limits.requests().perRouteMax();
    var probes = new ProbeHandlers(healthSource);
    return List.of(
        new Route(
            "POST",
            TransactionHandler.PATH,
            Role.WRITE,
            new Semaphore(permits),
            new TransactionHandler(store, waits, listener)),
        new Route(
            "POST",
            MigrationHandler.PATH,
            Role.ADMIN,
            new Semaphore(RARE_ROUTE_PERMITS),
            new MigrationHandler(store, waits)),
        readRoute(
            "POST",
            QueryHandler.PATH,
            permits,
            new QueryHandler(store, waits, space, limits.results(), healthSource, listener)),
        readRoute("POST", SubscriptionHandler.PATH, permits, subscriptions::subscribe),
        readRoute("GET", SubscriptionHandler.PATH, permits, subscriptions::subscribeByUrl),
        readRoute("GET", SubscriptionHandler.PATH_BY_ID, permits, subscriptions::subscribeById),
        readRoute("POST", SubscriptionHandler.UPDATES_PATH, permits, subscriptions::updates),
        readRoute("POST", TableStatsHandler.PATH, RARE_ROUTE_PERMITS, new TableStatsHandler(store)),
        readRoute("GET", OpenApiHandler.PATH, permits, new OpenApiHandler()),
        readRoute("GET", ProbeHandlers.LIVE_PATH, permits, (Route.AnonymousHandler) probes::live),
        readRoute("GET", ProbeHandlers.READY_PATH, permits, (Route.AnonymousHandler) probes::ready),
        readRoute("GET", HealthCheck.PATH, RARE_ROUTE_PERMITS, new HealthCheck(healthSource)));
  }

  private static Route readRoute(String method, String path, int permits, Route.Handler handler) {
    return new Route(method, path, Role.READ, new Semaphore(permits), handler);
  }

  /// Returns the bound addresses, with their actual ports, in configuration order.
  public List<InetSocketAddress> localAddresses() {
    return listener.addresses();
  }

  /// Returns the routes, in the form `POST /v1/queries`.
  public List<String> routes() {
    return routes.stream().map(route -> route.method() + " " + route.path()).toList();
  }

  /// Returns how many more concurrent requests the route would accept.
  int freePermits(String path) {
    return routes.stream()
        .filter(route -> route.path().equals(path))
        .mapToInt(route -> route.permits().availablePermits())
        .sum();
  }

  /// Returns the number of open connections.
  public int openConnections() {
    return listener.openConnections();
  }

  /// See [HttpListener#awaitEventLoops].
  public void awaitEventLoops() throws InterruptedException {
    listener.awaitEventLoops();
  }

  /// Returns the number of query results that are being sent to clients.
  public int openResults() {
    return routes.stream()
        .mapToInt(
            route -> route.handler() instanceof QueryHandler queries ? queries.activeResults() : 0)
        .sum();
  }

  /// Stops accepting connections, waits within the configured limits for active and newly arriving
  /// requests to finish, and closes the server.
  @Override
  public void close() {
    waits.stop();
    exchanges.disableKeepAlive();
    listener.close();
  }
}

package dev.verdigris.http;

import dev.verdigris.access.Role;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.store.Store;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The HTTP API of a node. See `docs/http.md`.
///
/// Safe for any thread.
public final class HttpServer implements AutoCloseable {
  /// Event loops move bytes, and answer only what takes them a millisecond at most.
  private static final int EVENT_LOOPS = 2;

  /// Connections the system holds until they are accepted.
  private static final int BACKLOG = 1_024;

  /// Permits of routes that are asked now and then.
  private static final int FEW = 4;

  /// Of the memory for requests, what clients may leave untaken of their answers.
  private static final int PART_FOR_BACKLOG = 2;

  private final Connections connections;
  private final List<Route> routes;
  private final RequestAuthenticator gate;
  private final EventLoopGroup eventLoops;
  private final List<Channel> listeners = new ArrayList<>();

  private HttpServer(Connections connections, List<Route> routes, RequestAuthenticator gate) {
    this.gate = gate;
    this.connections = connections;
    this.routes = routes;
    this.eventLoops =
        new MultiThreadIoEventLoopGroup(
            EVENT_LOOPS, new DefaultThreadFactory("http", true), NioIoHandler.newFactory());
  }

  /// [#start(HttpConfig, Store, LiveQueries, Vitals.Source, RequestListener)] for nobody to hear.
  public static HttpServer start(
      HttpConfig config, Store store, LiveQueries live, HealthStatus.Source vitals)
      throws IOException {
    return start(config, store, live, vitals, RequestListener.NONE);
  }

  /// Listens on all addresses of `config`, and answers from `store`, `live` and `vitals`, which
  /// outlive the server.
  ///
  /// @throws IOException if an address cannot be had or the spill folder not be made
  public static HttpServer start(
      HttpConfig config,
      Store store,
      LiveQueries live,
      HealthStatus.Source vitals,
      RequestListener listener)
      throws IOException {
    HttpLimits limits = config.limits();
    TransportLimits transportLimits = transportLimits(limits);
    var connections =
        new Connections(
            transportLimits, new Backlog(limits.requests().memoryBytes() / PART_FOR_BACKLOG));
    List<Route> routes = routes(config, store, live, vitals, listener);
    var gate = new RequestAuthenticator(config.endpointName(), config.identities());
    HttpLimits.Requests requests = limits.requests();
    var memory =
        new RequestMemory(requests.memoryBytes(), requests.bytesMax(), requests.memoryWaitMax());
    var dispatcher = new Dispatcher(gate, routes, memory);
    var server = new HttpServer(connections, routes, gate);
    try {
      for (InetSocketAddress address : config.bindAddresses()) {
        server.listen(address, new ConnectionSetup(connections, dispatcher, transportLimits));
      }
    } catch (IOException failure) {
      server.close();
      throw failure;
    }
    long idleCheckMillis = Math.max(1, limits.connections().idleTimeout().toMillis() / 4);
    var _ =
        server.eventLoops.scheduleWithFixedDelay(
            connections::closeIdle, idleCheckMillis, idleCheckMillis, TimeUnit.MILLISECONDS);
    var _ = server.eventLoops.scheduleWithFixedDelay(connections::tick, 1, 1, TimeUnit.SECONDS);
    return server;
  }

  /// Asks for another endpoint name from now on, see [HttpConfig]. What is under way goes on.
  public void admit(@Nullable String endpointName) {
    gate.use(endpointName);
  }

  private static TransportLimits transportLimits(HttpLimits limits) {
    HttpLimits.Connections connections = limits.connections();
    return new TransportLimits(
        connections.openMax(),
        connections.idleTimeout(),
        connections.farewell(),
        connections.drainTimeout(),
        limits.requests().stallTimeout(),
        limits.results().stallTimeout());
  }

  private static List<Route> routes(
      HttpConfig config,
      Store store,
      LiveQueries live,
      HealthStatus.Source vitals,
      RequestListener listener)
      throws IOException {
    HttpLimits limits = config.limits();
    var space =
        new SpillSpace(
            config.spillFolder(),
            limits.results().spillBytesMax(),
            limits.results().spillBytesInAllMax());
    var subscriptions = new Subscriptions(live, limits.streams());
    int permits = limits.requests().perRouteMax();
    return List.of(
        new Route(
            "POST",
            Transactions.PATH,
            Role.WRITE,
            new Semaphore(permits),
            new Transactions(store, listener)),
        reading(
            "POST",
            Queries.PATH,
            permits,
            new Queries(store, space, limits.results(), new LagHeaders(vitals), listener)),
        reading("POST", Subscriptions.PATH, permits, subscriptions::subscribe),
        reading("GET", Subscriptions.PATH_OF_ONE, permits, subscriptions::follow),
        reading("POST", Subscriptions.PATH_OF_TABLE, permits, subscriptions::updates),
        reading("POST", TableStats.PATH, FEW, new TableStats(store)),
        reading("GET", HealthCheck.PATH, FEW, new HealthCheck(vitals)));
  }

  private static Route reading(String method, String path, int permits, Route.Handler handler) {
    return new Route(method, path, Role.READ, new Semaphore(permits), handler);
  }

  private void listen(InetSocketAddress address, ConnectionSetup setup) throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(eventLoops)
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true) // finds out who has vanished
            .childHandler(setup)
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(
          "cannot listen on " + address + ": " + bound.cause().getMessage(), bound.cause());
    }
    listeners.add(bound.channel());
  }

  /// Where it listens, in the order of the configuration, with the ports that were taken.
  public List<InetSocketAddress> localAddresses() {
    return listeners.stream().map(each -> (InetSocketAddress) each.localAddress()).toList();
  }

  /// What it answers, as in `POST /v1/queries`.
  public List<String> routes() {
    return routes.stream().map(route -> route.method() + " " + route.path()).toList();
  }

  /// How many more requests of a route may be under way.
  int freePermits(String path) {
    return routes.stream()
        .filter(route -> route.path().equals(path))
        .mapToInt(route -> route.permits().availablePermits())
        .sum();
  }

  /// How many connections are open.
  public int openConnections() {
    return connections.openCount();
  }

  /// Returns when each of its threads has had a turn, which it has within milliseconds unless
  /// something holds it.
  public void awaitTurn() throws InterruptedException {
    for (EventExecutor each : eventLoops) {
      try {
        each.submit(() -> {}).await();
      } catch (RejectedExecutionException _) {
        return; // the server is closed
      }
    }
  }

  /// How many results of queries are on their way to clients.
  public int openResults() {
    return routes.stream()
        .mapToInt(route -> route.handler() instanceof Queries queries ? queries.underWay() : 0)
        .sum();
  }

  /// Takes no new connection, lets requests end that are under way or just coming, for as long as
  /// the limits say, and closes.
  @Override
  public void close() {
    connections.admitNoMore();
    for (Channel listener : listeners) {
      listener.close().awaitUninterruptibly();
    }
    connections.drain();
    var _ = eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
  }
}

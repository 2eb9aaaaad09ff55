package dev.verdigris.http.component;

import dev.verdigris.component.ClientObserver;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.Metric;
import dev.verdigris.http.HttpConfig;
import dev.verdigris.http.HttpLimits;
import dev.verdigris.http.HttpServer;
import dev.verdigris.http.transport.OriginPolicy;
import dev.verdigris.listener.ListenerTls;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.lifecycle.ReloadFailedException;
import dev.verdigris.node.runtime.NodeContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/// Serves the HTTP API.
final class HttpComponent implements Component<ApiSettings> {
  private final ComponentContext context;
  private final ApiSettings settings;
  private final ListenerTls tls;
  private final OriginPolicy origins = new OriginPolicy();
  private volatile @Nullable HttpServer server;

  HttpComponent(ComponentContext context, ApiSettings settings) {
    this.context = context;
    this.settings = settings;
    this.tls =
        new ListenerTls(context.node().scheduler(), context.node().certificateExpiry(), "api.tls");
  }

  @Override
  public void start() throws IOException, TlsException {
    ApiSettings latest = context.latestConfig(ApiSettings.class);
    origins.setAllowed(latest.corsOrigins());
    tls.start(settings.tls(), latest.tls());
    var config =
        new HttpConfig(
            settings.bindAddresses(),
            latest.endpointName(),
            context.identities(),
            context.spillDirectory(),
            HttpLimits.DEFAULT,
            tls,
            origins,
            context.webRoutes(),
            context.sockets());
    NodeContext node = context.node();
    server =
        HttpServer.start(
            config,
            node.store(),
            node.liveQueries(),
            node.positions(),
            new NodeHealthProvider(context),
            context.clientObserver());
  }

  private HttpServer server() {
    return Objects.requireNonNull(server);
  }

  @Override
  public void reload(ApiSettings next) throws ReloadFailedException {
    server().setEndpointName(next.endpointName());
    origins.setAllowed(next.corsOrigins());
    tls.reconfigure(next.tls());
  }

  @Override
  public void close() {
    tls.close();
  }

  @Override
  public void stop() {
    server().close();
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.gauge(
            "verdigris_api_connections",
            "Connections of clients to the HTTP API.",
            () -> read(HttpServer::openConnections)),
        new Metric(
            Metric.Kind.GAUGE,
            "corro_api_active_streams",
            ClientObserver.ACTIVE_STREAMS_HELP,
            Map.of("source", "queries", "protocol", "http"),
            () -> read(HttpServer::openResults)));
  }

  private double read(ToDoubleFunction<HttpServer> gauge) {
    HttpServer started = server;
    return started == null ? 0 : gauge.applyAsDouble(started);
  }

  @Override
  public List<InetSocketAddress> addresses() {
    HttpServer started = server;
    return started == null ? List.of() : started.localAddresses();
  }

  @Override
  public void awaitResponsive() throws InterruptedException {
    HttpServer started = server;
    if (started != null) {
      started.awaitEventLoops();
    }
  }
}

package dev.verdigris.bridge;

import dev.verdigris.access.Identities;
import dev.verdigris.bridge.BridgeConfig.Api;
import dev.verdigris.client.Statement;
import dev.verdigris.component.ClientObserver;
import dev.verdigris.component.RegionTables;
import dev.verdigris.component.sockets.SocketBinder;
import dev.verdigris.http.HealthStatus;
import dev.verdigris.http.HttpConfig;
import dev.verdigris.http.HttpLimits;
import dev.verdigris.http.HttpServer;
import dev.verdigris.http.transport.OriginPolicy;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.node.runtime.NodeSupervisor;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.NodeSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.node.status.NodeProblem;
import dev.verdigris.store.Health;
import dev.verdigris.store.ReaperConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A node without peers that has the tables for regions, and its HTTP API.
final class TestNode implements HealthStatus.Source, AutoCloseable {
  final NodeContext context;
  private final NodeSupervisor supervisor;
  private final HttpServer server;
  private final Cluster cluster;

  TestNode(Path directory) throws Exception {
    var anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    supervisor =
        NodeSupervisor.start(
            new NodeSettings(
                StorageSettings.of(Files.createDirectories(directory).resolve("state.db")),
                SchemaSettings.of(List.of())
                    .withBuiltIn(List.of(RegionTables.SCHEMA, BreakerRow.SCHEMA)),
                GossipSettings.of(anyPort, List.of(), null),
                ReaperConfig.OFF),
            (_, _) -> {});
    context = supervisor.current();
    server =
        HttpServer.start(
            new HttpConfig(
                List.of(anyPort),
                null,
                new Identities(List.of()),
                directory.resolve("spill"),
                HttpLimits.DEFAULT,
                null,
                new OriginPolicy(),
                List.of(new GatewayMonitor(context).heartbeatRoute()),
                SocketBinder.withoutStore()),
            context.store(),
            context.liveQueries(),
            context.positions(),
            this,
            ClientObserver.NONE);
    cluster = new Cluster(api());
  }

  Api api() {
    int port = server.localAddresses().getFirst().getPort();
    return new Api(URI.create("http://127.0.0.1:" + port), null, null);
  }

  Cluster cluster() {
    return cluster;
  }

  /// Runs statements in one transaction.
  void execute(String... statements) {
    cluster.transact(Stream.of(statements).map(Statement::of).toList());
  }

  /// Returns each row as its values, separated by `|`.
  List<String> query(String sql) {
    return cluster.query(Statement.of(sql)).stream()
        .map(row -> row.values().stream().map(String::valueOf).collect(Collectors.joining("|")))
        .toList();
  }

  /// Returns the node's problems as `CODE: MESSAGE`, one per line.
  String describeProblems() {
    return problems().stream()
        .map(problem -> problem.code().code() + ": " + problem.message())
        .collect(Collectors.joining("\n"));
  }

  @Override
  public List<NodeProblem> problems() {
    return context.problems().list();
  }

  @Override
  public HealthStatus current() {
    return new HealthStatus(
        new Health.Healthy(), context.store().diskSpace(), 0, Duration.ZERO, 0, null, 0, List.of());
  }

  @Override
  public void close() {
    server.close();
    supervisor.close();
  }
}

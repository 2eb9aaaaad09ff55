package dev.verdigris.bench.postgres;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.ResourceUsage;
import dev.verdigris.bench.harness.ServerProcess;
import dev.verdigris.cli.nodes.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A single server for PostgreSQL clients, with an empty [Pgbench#TABLE].
record Server(String name, ServerProcess process, int port, String database) {
  static final String HOST = "127.0.0.1";

  /// Starts a Verdigris node with default settings, the way users start it.
  ///
  /// @param listenerSettings further lines for the `[api.pg]` table
  static Server verdigris(
      ProductSandbox sandbox,
      Pgbench pgbench,
      String name,
      List<String> launcher,
      String listenerSettings)
      throws IOException, InterruptedException {
    Path directory = Files.createDirectory(sandbox.directory().resolve(name));
    List<Ports> ports = Ports.reserve(2);
    int port = ports.getLast().api();
    Files.writeString(directory.resolve("schema.sql"), Pgbench.TABLE + ";\n");
    Path config = directory.resolve("config.toml");
    Files.writeString(
        config,
        """
        db = { path = "%1$s/db", schema_paths = ["%1$s/schema.sql"] }
        admin = { path = "%1$s/admin.sock" }
        gossip = { addr = "%2$s:%3$d", plaintext = true }
        [api]
        addr = "%2$s:%4$d"
        [api.pg]
        addr = "%2$s:%5$d"
        trust = true
        %6$s
        """
            .formatted(
                directory,
                HOST,
                ports.getFirst().gossip(),
                ports.getFirst().api(),
                port,
                listenerSettings));
    var command = new ArrayList<>(launcher);
    command.addAll(List.of("agent", "--config", config.toString()));
    var server =
        new Server(name, sandbox.server(name + ".log", "TERM", command), port, "verdigris");
    server.process().start();
    pgbench.awaitReady(server);
    return server;
  }

  /// Starts PostgreSQL itself.
  static Server postgres(ProductSandbox sandbox, Pgbench pgbench)
      throws IOException, InterruptedException {
    PostgresBinaries programs = pgbench.programs();
    List<String> asUser = PostgresBinaries.asUser(sandbox.directory());
    Path data = sandbox.directory().resolve("postgresql");
    int port = ProductSandbox.reservePorts(1).getFirst();
    programs.createDatabase(asUser, data);
    ServerProcess process =
        sandbox.server("postgresql.log", "INT", programs.serverCommand(asUser, data, port));
    String version = programs.run("postgres", "--version").strip().split(" ", -1)[2];
    var server = new Server("PostgreSQL " + version, process, port, "postgres");
    process.start();
    pgbench.awaitReady(server);
    pgbench.execute(server, Pgbench.TABLE);
    return server;
  }

  double cpuSeconds() {
    return ResourceUsage.cpuSeconds(List.of(process));
  }
}

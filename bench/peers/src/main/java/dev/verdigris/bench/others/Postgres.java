package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.Deployment;
import dev.verdigris.bench.comparison.NotInstalledException;
import dev.verdigris.bench.comparison.Product;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.postgres.PostgresBinaries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs PostgreSQL with two replicas and accesses it with its Java client, `pgjdbc`.
final class Postgres implements Product {
  /// Each watcher needs its own connection.
  private static final int CONNECTIONS = 1_200;

  @Override
  public String name() {
    return "PostgreSQL";
  }

  @Override
  public Deployment start(ProductSandbox sandbox)
      throws IOException, InterruptedException, NotInstalledException {
    PostgresBinaries programs = programs(sandbox);
    String version =
        programs
            .run(List.of(), "postgres", "--version")
            .strip()
            .replaceAll(".*\\(PostgreSQL\\) ([\\d.]+).*", "$1");
    List<String> asUser = PostgresBinaries.asUser(sandbox.directory());
    List<Integer> ports = ProductSandbox.reservePorts(Deployment.NODES);
    var nodes = new ArrayList<PostgresCluster.Node>();
    for (int i = 0; i < Deployment.NODES; i++) {
      Path data = sandbox.directory().resolve("node" + i);
      List<String> command =
          programs.serverCommand(
              asUser,
              data,
              ports.get(i),
              "--max_connections=" + CONNECTIONS,
              "--wal_keep_size=2GB");
      nodes.add(
          new PostgresCluster.Node(
              sandbox.server("node" + i + ".log", "INT", command), data, ports.get(i)));
    }
    return PostgresCluster.start(version, programs, asUser, nodes);
  }

  private static PostgresBinaries programs(ProductSandbox sandbox)
      throws IOException, InterruptedException, NotInstalledException {
    try {
      return PostgresBinaries.find();
    } catch (IllegalStateException missing) {
      return ProgramInstaller.byConda(sandbox, "postgresql")
          .filter(directory -> Files.isExecutable(directory.resolve("postgres")))
          .map(PostgresBinaries::new)
          .orElseThrow(() -> new NotInstalledException(missing.getMessage()));
    }
  }
}

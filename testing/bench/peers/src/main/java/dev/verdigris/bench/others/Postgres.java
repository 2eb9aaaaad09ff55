package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.Cluster;
import dev.verdigris.bench.comparison.NotInstalled;
import dev.verdigris.bench.comparison.Product;
import dev.verdigris.bench.comparison.Site;
import dev.verdigris.bench.postgres.Programs;
import dev.verdigris.bench.postgres.RealPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// PostgreSQL with two replicas, and its Java client `pgjdbc`.
final class Postgres implements Product {
  /// A watcher has a connection of its own.
  private static final int CONNECTIONS = 1_200;

  @Override
  public String name() {
    return "PostgreSQL";
  }

  @Override
  public Cluster start(Site site) throws IOException, InterruptedException, NotInstalled {
    Programs programs = programs(site);
    String version =
        programs
            .run(List.of(), "postgres", "--version")
            .strip()
            .replaceAll(".*\\(PostgreSQL\\) ([\\d.]+).*", "$1");
    List<String> asUser = RealPostgres.asUser(site.folder());
    List<Integer> ports = Site.freePorts(Cluster.NODES);
    var nodes = new ArrayList<PostgresCluster.Node>();
    for (int i = 0; i < Cluster.NODES; i++) {
      Path data = site.folder().resolve("node" + i);
      var command = new ArrayList<>(asUser);
      command.add(programs.folder().resolve("postgres").toString());
      command.addAll(
          List.of(
              "-D",
              data.toString(),
              "-p",
              String.valueOf(ports.get(i)),
              "-k",
              site.folder().toString(),
              "-c",
              "listen_addresses=127.0.0.1",
              "-c",
              "synchronous_commit=off",
              "-c",
              "max_connections=" + CONNECTIONS,
              "-c",
              "wal_keep_size=2GB"));
      nodes.add(
          new PostgresCluster.Node(
              site.server("node" + i + ".log", "INT", command), data, ports.get(i)));
    }
    return PostgresCluster.start(version, programs, asUser, nodes);
  }

  private static Programs programs(Site site)
      throws IOException, InterruptedException, NotInstalled {
    try {
      return Programs.find();
    } catch (IllegalStateException missing) {
      return Installed.byConda(site, "postgresql")
          .filter(folder -> Files.isExecutable(folder.resolve("postgres")))
          .map(Programs::new)
          .orElseThrow(() -> new NotInstalled(missing.getMessage()));
    }
  }
}

package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.Cluster;
import dev.verdigris.bench.comparison.NotInstalled;
import dev.verdigris.bench.comparison.Product;
import dev.verdigris.bench.comparison.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// etcd, with its Java client `jetcd`.
final class Etcd implements Product {
  private static final String MODULE = "go.etcd.io/etcd/server/v3";
  private static final String VERSION = "v3.7.4";

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public Cluster start(Site site) throws IOException, InterruptedException, NotInstalled {
    Path program = program(site);
    String version =
        site.run(new ProcessBuilder(program.toString(), "--version"))
            .lines()
            .findFirst()
            .orElse("")
            .replace("etcd Version: ", "");
    List<Integer> ports = Site.freePorts(2 * Cluster.NODES);
    var nodes = new ArrayList<EtcdCluster.Node>();
    for (int i = 0; i < Cluster.NODES; i++) {
      Path config = site.folder().resolve("node" + i + ".yaml");
      nodes.add(
          new EtcdCluster.Node(
              "node" + i,
              site.server(
                  "node" + i + ".log",
                  "TERM",
                  List.of(program.toString(), "--config-file", config.toString())),
              config,
              site.folder().resolve("node" + i),
              ports.get(2 * i),
              ports.get(2 * i + 1)));
    }
    return EtcdCluster.start(version, nodes);
  }

  /// conda-forge comes last: it has a version of 2021.
  private static Path program(Site site) throws IOException, InterruptedException, NotInstalled {
    Optional<Path> found = Installed.onPath("etcd");
    if (found.isEmpty()) {
      found = Installed.byGo(site, "etcd", MODULE, VERSION);
    }
    if (found.isEmpty()) {
      found = Installed.byConda(site, "etcd").map(folder -> folder.resolve("etcd"));
    }
    return found.orElseThrow(
        () ->
            new NotInstalled(
                "install etcd (apt install etcd-server) or" + " Go, and add it to PATH"));
  }
}

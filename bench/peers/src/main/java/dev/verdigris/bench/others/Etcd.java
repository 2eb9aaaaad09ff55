package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.Deployment;
import dev.verdigris.bench.comparison.NotInstalledException;
import dev.verdigris.bench.comparison.Product;
import dev.verdigris.bench.harness.ProductSandbox;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs etcd and accesses it with its Java client, `jetcd`.
final class Etcd implements Product {
  private static final String MODULE = "go.etcd.io/etcd/server/v3";
  private static final String VERSION = "v3.7.4";

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public Deployment start(ProductSandbox sandbox)
      throws IOException, InterruptedException, NotInstalledException {
    Path program = program(sandbox);
    String version =
        sandbox
            .run(new ProcessBuilder(program.toString(), "--version"))
            .lines()
            .findFirst()
            .orElse("")
            .replace("etcd Version: ", "");
    List<Integer> ports = ProductSandbox.reservePorts(2 * Deployment.NODES);
    var nodes = new ArrayList<EtcdCluster.Node>();
    for (int i = 0; i < Deployment.NODES; i++) {
      Path config = sandbox.directory().resolve("node" + i + ".yaml");
      nodes.add(
          new EtcdCluster.Node(
              "node" + i,
              sandbox.server(
                  "node" + i + ".log",
                  "TERM",
                  List.of(program.toString(), "--config-file", config.toString())),
              config,
              sandbox.directory().resolve("node" + i),
              ports.get(2 * i),
              ports.get(2 * i + 1)));
    }
    return EtcdCluster.start(version, nodes);
  }

  /// Finds or installs etcd. conda-forge is the last choice because its version dates from 2021.
  private static Path program(ProductSandbox sandbox)
      throws IOException, InterruptedException, NotInstalledException {
    Optional<Path> found = ProgramInstaller.onPath("etcd");
    if (found.isEmpty()) {
      found = ProgramInstaller.byGo(sandbox, "etcd", MODULE, VERSION);
    }
    if (found.isEmpty()) {
      found = ProgramInstaller.byConda(sandbox, "etcd").map(directory -> directory.resolve("etcd"));
    }
    return found.orElseThrow(() ->
        new NotInstalledException(
            "install etcd (apt install etcd-server) or" + " Go, and add it to PATH"));
  }
}

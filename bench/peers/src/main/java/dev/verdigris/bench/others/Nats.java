package dev.verdigris.bench.others;

import dev.verdigris.bench.comparison.Deployment;
import dev.verdigris.bench.comparison.NotInstalledException;
import dev.verdigris.bench.comparison.Product;
import dev.verdigris.bench.harness.ProductSandbox;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs the NATS JetStream key-value store and accesses it with its Java client, `jnats`.
final class Nats implements Product {
  private static final String MODULE = "github.com/nats-io/nats-server/v2";
  private static final String VERSION = "v2.15.3";

  @Override
  public String name() {
    return "NATS";
  }

  @Override
  public Deployment start(ProductSandbox sandbox)
      throws IOException, InterruptedException, NotInstalledException {
    Path program = program(sandbox);
    String version =
        sandbox
            .run(new ProcessBuilder(program.toString(), "--version"))
            .strip()
            .replace("nats-server: v", "");
    List<Integer> ports = ProductSandbox.reservePorts(3 * Deployment.NODES);
    List<Integer> routes = ports.subList(2 * Deployment.NODES, 3 * Deployment.NODES);
    var nodes = new ArrayList<NatsCluster.Node>();
    for (int i = 0; i < Deployment.NODES; i++) {
      String name = "node" + i;
      Path data = sandbox.directory().resolve(name);
      Path config = sandbox.directory().resolve(name + ".conf");
      int port = ports.get(2 * i);
      int monitor = ports.get(2 * i + 1);
      Files.writeString(
          config,
          """
          server_name: %s
          listen: "127.0.0.1:%d"
          http: "127.0.0.1:%d"
          jetstream { store_dir: "%s" }
          cluster { name: bench, listen: "127.0.0.1:%d", routes: [%s] }
          """
              .formatted(
                  name,
                  port,
                  monitor,
                  data,
                  routes.get(i),
                  String.join(
                      ", ",
                      routes.stream()
                          .map(route -> "\"nats://127.0.0.1:" + route + "\"")
                          .toList())));
      nodes.add(
          new NatsCluster.Node(
              name,
              sandbox.server(
                  name + ".log",
                  "TERM",
                  List.of(program.toString(), "--config", config.toString())),
              data,
              port,
              monitor));
    }
    return NatsCluster.start(version, nodes);
  }

  private static Path program(ProductSandbox sandbox)
      throws IOException, InterruptedException, NotInstalledException {
    Optional<Path> found = ProgramInstaller.onPath("nats-server");
    if (found.isEmpty()) {
      found = ProgramInstaller.byGo(sandbox, "nats-server", MODULE, VERSION);
    }
    return found.orElseThrow(() ->
        new NotInstalledException(
            "install nats-server (apt install" + " nats-server) or Go, and add it to PATH"));
  }
}

package dev.verdigris.bench.comparison;

import dev.verdigris.cli.nodes.JavaCommand;
import dev.verdigris.cli.nodes.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Verdigris, as users start it.
public final class OurProduct implements Product {
  private static final String HOST = "127.0.0.1";
  private static final String SCHEMA =
      "CREATE TABLE items (id INTEGER PRIMARY KEY NOT NULL, value TEXT);\n";

  private final String name;
  private final @Nullable String launcher;

  /// The build that we are part of.
  OurProduct() {
    this.name = "Verdigris";
    this.launcher = System.getProperty(JavaCommand.LAUNCHER);
  }

  /// Another build, to see what a change has brought.
  ///
  /// @param launcher `bin/verdigris` of its distribution
  /// @throws IllegalArgumentException if that is no program
  public OurProduct(String name, Path launcher) {
    if (!Files.isRegularFile(launcher) || !Files.isExecutable(launcher)) {
      throw new IllegalArgumentException(
          "no launcher of a build: "
              + launcher
              + "; it is cli/target/dist/verdigris/bin/verdigris of its sources");
    }
    this.name = name;
    this.launcher = launcher.toAbsolutePath().toString();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Cluster start(ProductSandbox site) throws IOException, InterruptedException {
    Path schema = Files.writeString(site.folder().resolve("schema.sql"), SCHEMA);
    List<Ports> ports = Ports.free(Cluster.NODES);
    var nodes = new ArrayList<OurCluster.Node>();
    for (int i = 0; i < Cluster.NODES; i++) {
      Path folder = Files.createDirectory(site.folder().resolve("node" + i));
      Path config = folder.resolve("config.toml");
      Files.writeString(config, config(folder, schema, ports, i));
      nodes.add(
          new OurCluster.Node(
              site.server("node" + i + ".log", "TERM", command(config)),
              ports.get(i).api(),
              folder.resolve("data")));
    }
    return OurCluster.start(nodes);
  }

  private static String config(Path folder, Path schema, List<Ports> ports, int node) {
    String peers =
        Stream.of(0, 1, 2)
            .filter(other -> other != node)
            .map(other -> "\"" + HOST + ":" + ports.get(other).gossip() + "\"")
            .collect(Collectors.joining(", "));
    return """
    db = { path = "%1$s/data/db", schema_paths = ["%2$s"] }
    admin = { path = "%1$s/admin.sock" }
    api = { addr = "%3$s:%4$d" }
    gossip = { addr = "%3$s:%5$d", plaintext = true, bootstrap = [%6$s] }
    """
        .formatted(folder, schema, HOST, ports.get(node).api(), ports.get(node).gossip(), peers);
  }

  /// With all that the second compiler can do, unlike nodes that only help.
  private List<String> command(Path config) {
    var arguments = List.of("agent", "--config", config.toString());
    return launcher == null
        ? JavaCommand.with(arguments)
        : Stream.concat(Stream.of(launcher), arguments.stream()).toList();
  }
}

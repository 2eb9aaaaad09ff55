package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Programs;
import dev.verdigris.cli.nodes.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Verdigris or a compatible build, started the way users start it.
public final class VerdigrisProduct implements Product {
  private static final String HOST = "127.0.0.1";
  private static final String SCHEMA =
      "CREATE TABLE items (id INTEGER PRIMARY KEY NOT NULL, value TEXT);\n";

  private final String name;

  /// Null for the build that this benchmark belongs to.
  private final @Nullable String launcher;

  /// Creates the product for the build that this benchmark belongs to.
  VerdigrisProduct() {
    this.name = "Verdigris";
    this.launcher = null;
  }

  /// Creates the product for another build, such as an earlier Verdigris version or Corrosion.
  ///
  /// @param launcher the build's executable, such as `bin/verdigris` in a distribution
  /// @throws IllegalArgumentException if `launcher` is not an executable file
  public VerdigrisProduct(String name, Path launcher) {
    if (!Files.isRegularFile(launcher) || !Files.isExecutable(launcher)) {
      throw new IllegalArgumentException(
          "not an executable file: "
              + launcher
              + "; for a Verdigris checkout, specify its cli/target/dist/verdigris/bin/verdigris");
    }
    this.name = name;
    this.launcher = launcher.toAbsolutePath().toString();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Cluster start(ProductSandbox sandbox) throws IOException, InterruptedException {
    Path schema = Files.writeString(sandbox.directory().resolve("schema.sql"), SCHEMA);
    List<Ports> ports = Ports.reserve(Cluster.NODES);
    var nodes = new ArrayList<VerdigrisCluster.Node>();
    for (int i = 0; i < Cluster.NODES; i++) {
      Path directory = Files.createDirectory(sandbox.directory().resolve("node" + i));
      Path config = directory.resolve("config.toml");
      Files.writeString(config, config(directory, schema, ports, i));
      nodes.add(
          new VerdigrisCluster.Node(
              sandbox.server("node" + i + ".log", "TERM", command(config)),
              ports.get(i).api(),
              directory.resolve("data")));
    }
    return VerdigrisCluster.start(buildInfo(sandbox), nodes);
  }

  BuildInfo buildInfo(ProductSandbox sandbox) throws InterruptedException {
    return launcher == null ? BuildInfo.current() : BuildInfo.query(sandbox, launcher);
  }

  private static String config(Path directory, Path schema, List<Ports> ports, int node) {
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
        .formatted(directory, schema, HOST, ports.get(node).api(), ports.get(node).gossip(), peers);
  }

  private List<String> command(Path config) {
    return launcher == null
        ? Programs.verdigris("agent", "--config", config.toString())
        : List.of(launcher, "agent", "--config", config.toString());
  }
}

package dev.verdigris.bench.comparison;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.Cluster;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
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
  public Deployment start(ProductSandbox sandbox) throws IOException, InterruptedException {
    Path schema = Files.writeString(sandbox.directory().resolve("schema.sql"), SCHEMA);
    IntFunction<Path> directories = i -> sandbox.directory().resolve("node" + i);
    Cluster cluster =
        Cluster.of(
            Deployment.NODES,
            i ->
                sandbox.server(
                    "node" + i + ".log",
                    "TERM",
                    command(directories.apply(i).resolve("config.toml"))));
    for (int i = 0; i < Deployment.NODES; i++) {
      Path directory = directories.apply(i);
      Files.createDirectories(directory.resolve("data"));
      Files.writeString(
          directory.resolve("config.toml"),
          config(directory, schema, cluster, cluster.agents().get(i)));
    }
    return VerdigrisCluster.start(
        buildInfo(sandbox), cluster, directories.apply(Deployment.NODES - 1).resolve("data"));
  }

  BuildInfo buildInfo(ProductSandbox sandbox) throws InterruptedException {
    return launcher == null ? BuildInfo.current() : BuildInfo.query(sandbox, launcher);
  }

  private static String config(Path directory, Path schema, Cluster cluster, Agent node) {
    return """
    db = { path = "%1$s/data/db", schema_paths = ["%2$s"] }
    admin = { path = "%1$s/admin.sock" }
    api = { addr = "%3$s:%4$d" }
    gossip = { addr = "%3$s:%5$d", plaintext = true, bootstrap = [%6$s] }
    """
        .formatted(directory, schema, HOST, node.own(), node.gossip(), cluster.peersOf(node));
  }

  private List<String> command(Path config) {
    return launcher == null
        ? Programs.verdigris("agent", "--config", config.toString())
        : List.of(launcher, "agent", "--config", config.toString());
  }
}

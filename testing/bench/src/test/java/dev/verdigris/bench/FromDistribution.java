package dev.verdigris.bench;

import dev.verdigris.cli.nodes.JavaCommand;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Has the nodes of all tests here start from the distribution, as those of `bench/run` do: its AOT
/// cache saves most of what a start costs. `mvn test` packs none; then they run from the classes.
public final class FromDistribution implements BeforeAllCallback {
  private static final String JAR = ".*/cli/target/verdigris-cli-[^/]*\\.jar";
  private static final String COMMAND = "dist/verdigris/bin/verdigris";

  @Override
  public void beforeAll(ExtensionContext context) {
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(path -> path.matches(JAR))
        .findFirst()
        .ifPresent(
            jar ->
                System.setProperty(
                    JavaCommand.LAUNCHER, Path.of(jar).resolveSibling(COMMAND).toString()));
  }
}

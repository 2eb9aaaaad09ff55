package dev.verdigris.bench;

import dev.verdigris.cli.nodes.JavaCommand;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Starts test nodes from the distribution, as `bench/run` does, because its AOT cache removes most
/// of the startup time. `mvn test` builds no distribution, so nodes then run from the compiled
/// classes.
public final class DistributionLauncherExtension implements BeforeAllCallback {
  private static final String JAR = ".*/cli/target/verdigris-cli-[^/]*\\.jar";
  private static final String COMMAND = "dist/verdigris/bin/verdigris";

  @Override
  public void beforeAll(ExtensionContext context) {
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(path -> path.matches(JAR))
        .findFirst()
        .ifPresent(jar ->
            System.setProperty(
                JavaCommand.LAUNCHER, Path.of(jar).resolveSibling(COMMAND).toString()));
  }
}

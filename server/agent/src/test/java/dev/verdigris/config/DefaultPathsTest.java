package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DefaultPathsTest {
  @TempDir private Path etc;

  private DefaultPaths paths() {
    return new DefaultPaths(
        etc.resolve("verdigris/config.toml"), etc.resolve("corrosion/config.toml"));
  }

  @Test
  void newInstallationUsesTheNewPathAlsoWithALink() throws IOException {
    assertThat(paths().config()).isEqualTo(paths().current());

    Files.createDirectory(etc.resolve("verdigris"));
    Files.createSymbolicLink(etc.resolve("corrosion"), Path.of("verdigris"));
    assertThat(paths().config()).isEqualTo(paths().current());

    Files.createFile(paths().legacy());
    assertThat(paths().config()).isEqualTo(paths().current());
    assertThat(paths().describeIgnored(paths().current())).isEmpty();
  }

  @Test
  void earlierInstallationKeepsItsPathUntilTheNewFileExists() throws IOException {
    Files.createDirectories(etc.resolve("verdigris/services"));
    Files.createDirectory(etc.resolve("corrosion"));
    assertThat(paths().config()).isEqualTo(paths().legacy());

    Files.createFile(paths().legacy());
    assertThat(paths().config()).isEqualTo(paths().legacy());
    assertThat(paths().describeIgnored(paths().legacy())).isEmpty();

    Files.createFile(paths().current());
    assertThat(paths().config()).isEqualTo(paths().current());
    assertThat(paths().describeIgnored(paths().current()).orElseThrow())
        .startsWith("using " + paths().current() + ", and ignoring " + paths().legacy());
    assertThat(paths().describeIgnored(etc.resolve("other.toml"))).isEmpty();
  }
}

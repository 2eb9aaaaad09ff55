package dev.verdigris.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.harness.ProductSandbox;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildInfoTest {
  @TempDir private Path directory;

  @Test
  void corrosionBuildHasItsOwnVersionAndDescription() throws Exception {
    BuildInfo build = describe("echo 'corrosion 1.2.3'");

    assertThat(build.version()).isEqualTo("1.2.3");
    assertThat(build.description())
        .startsWith("a build of corrosion,")
        .doesNotContain("TLS", "Verdigris");
  }

  @Test
  void otherVerdigrisBuildHasItsOwnVersionAndTheVerdigrisDescription() throws Exception {
    BuildInfo build =
        describe("echo 'verdigris: a warning' >&2; echo 'verdigris 0.0.7-SNAPSHOT (abc)'");

    assertThat(build).isEqualTo(new BuildInfo("0.0.7-SNAPSHOT", BuildInfo.current().description()));
  }

  @Test
  void buildWithoutVersionIsLabeledUnknown() throws Exception {
    for (String script : new String[] {"exit 2", "echo 'no such option'"}) {
      BuildInfo build = describe(script);

      assertThat(build.version()).isEqualTo("(unknown version)");
      assertThat(build.description()).startsWith("an executable that reports no version");
    }
  }

  /// Describes a build whose launcher runs `script` when it is called with `--version`.
  private BuildInfo describe(String script) throws Exception {
    Path launcher = directory.resolve("launcher");
    Files.writeString(launcher, "#!/bin/sh\n[ \"$1\" = --version ] || exit 1\n" + script + "\n");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    try (var sandbox = new ProductSandbox(directory, _ -> {})) {
      return new VerdigrisProduct("other", launcher).buildInfo(sandbox);
    }
  }
}

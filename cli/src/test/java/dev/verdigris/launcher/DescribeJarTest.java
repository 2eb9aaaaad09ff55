package dev.verdigris.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DescribeJarTest {
  @Test
  void leavesJarUnchangedIfItsDescriptorIsCurrent(@TempDir Path machine) throws Exception {
    Path jdk = Shell.jdk(machine.resolve("jdk-25"), "25.0.1", "exit 0");
    Shell.executable(jdk.resolve("bin/jar"), "echo updated");
    Path descriptor = Files.createFile(machine.resolve("module-info.class"));
    Path jar = Files.writeString(machine.resolve("a.jar"), "module-info.class");
    Path script = Shell.root().resolve("build/describe-jar");
    var environment = Map.of("PATH", "/usr/bin:/bin");
    String[] arguments = {jdk.toString(), jar.toString(), machine.toString(), "date"};

    Files.setLastModifiedTime(descriptor, FileTime.fromMillis(2_000));
    assertThat(Shell.run(script, environment, arguments)).isEqualTo(new Shell.Result(0, "", ""));

    Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000));
    assertThat(Shell.run(script, environment, arguments))
        .isEqualTo(new Shell.Result(0, "updated\n", ""));
  }

  @ParameterizedTest
  @ValueSource(strings = {"jdk-25", "jdk-17"}) // the JDK that runs Maven
  void addsModuleDescriptorWithRecentEnoughJdk(String maven, @TempDir Path machine)
      throws Exception {
    Path older = Shell.jdk(machine.resolve("jdk-17"), "17.0.15", "exit 0");
    Shell.executable(older.resolve("bin/jar"), "echo too old; exit 1");
    Path newer = Shell.jdk(machine.resolve("jdk-25"), "25.0.1", "exit 0");
    Shell.executable(newer.resolve("bin/jar"), "echo \"$@\"");

    var result =
        Shell.run(
            Shell.root().resolve("build/describe-jar"),
            Map.of(
                "PATH", older.resolve("bin") + ":/usr/bin:/bin",
                "FIND_JDK_MAVEN_PLACES", machine + "/*",
                "FIND_JDK_MORE_PLACES", ""),
            machine.resolve(maven).toString(),
            "a.jar",
            "classes",
            "2026-01-01T00:00:00Z");

    assertThat(result)
        .isEqualTo(
            new Shell.Result(
                0,
                "--update --date=2026-01-01T00:00:00Z"
                    + " --file=a.jar -C classes module-info.class\n",
                ""));
  }
}

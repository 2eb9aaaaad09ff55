package dev.verdigris.templates;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandTest {
  private static final Duration LONG = Duration.ofMinutes(1);

  @TempDir private Path directory;

  private CommandEnd run(Duration limit, String... command) throws InterruptedException {
    return Command.run(
        new Template(Path.of("a.rhai"), directory.resolve("a.conf"), List.of(command)), limit);
  }

  @Test
  void reportsExitStatus() throws InterruptedException {
    assertThat(run(LONG, "sh", "-c", "exit 3")).isEqualTo(new CommandEnd.Exited(3));
    assertThat(run(LONG, "true").isSuccess()).isTrue();
    assertThat(run(LONG)).isEqualTo(new CommandEnd.None());
  }

  @Test
  void missingProgramIsReportedAsNotStarted() throws InterruptedException {
    assertThat(run(LONG, directory + "/nothing")).isInstanceOf(CommandEnd.NotStarted.class);
  }

  @Test
  void passesSourceAndTargetInEnvironment() throws Exception {
    Path output = directory.resolve("environment");

    run(
        LONG,
        "sh",
        "-c",
        "echo \"$VERDIGRIS_TEMPLATE $VERDIGRIS_TARGET\" > \"$0\"",
        output.toString());

    assertThat(Files.readString(output)).isEqualTo("a.rhai " + directory + "/a.conf\n");
  }

  @Test
  void timeoutTerminatesCommandAndDescendants() throws InterruptedException {
    CommandEnd outcome = run(Duration.ofMillis(200), "sh", "-c", "tail -f /dev/null & wait");

    assertThat(outcome).isEqualTo(new CommandEnd.TimedOut(Duration.ofMillis(200)));
    assertThat(
            ProcessHandle.current()
                .descendants()
                .filter(ProcessHandle::isAlive)
                .filter(process -> process.info().command().orElse("").endsWith("tail")))
        .isEmpty();
  }
}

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

  @TempDir private Path folder;

  private CommandEnd run(Duration limit, String... command) throws InterruptedException {
    return Command.run(
        new Template(Path.of("a.rhai"), folder.resolve("a.conf"), List.of(command)), limit);
  }

  @Test
  void theExitStatusIsTold() throws InterruptedException {
    assertThat(run(LONG, "sh", "-c", "exit 3")).isEqualTo(new CommandEnd.Exited(3));
    assertThat(run(LONG, "true").isWell()).isTrue();
    assertThat(run(LONG)).isEqualTo(new CommandEnd.None());
  }

  @Test
  void aProgramThatIsNotThereIsAnOutcome() throws InterruptedException {
    assertThat(run(LONG, folder + "/nothing")).isInstanceOf(CommandEnd.NotStarted.class);
  }

  @Test
  void theCommandIsToldWhatItIsRunFor() throws Exception {
    Path told = folder.resolve("environment");

    run(
        LONG,
        "sh",
        "-c",
        "echo \"$VERDIGRIS_TEMPLATE $VERDIGRIS_TARGET\" > \"$0\"",
        told.toString());

    assertThat(Files.readString(told)).isEqualTo("a.rhai " + folder + "/a.conf\n");
  }

  @Test
  void aCommandThatTakesTooLongIsEndedWithAllItHasStarted() throws InterruptedException {
    CommandEnd end = run(Duration.ofMillis(200), "sh", "-c", "tail -f /dev/null & wait");

    assertThat(end).isEqualTo(new CommandEnd.TimedOut(Duration.ofMillis(200)));
    assertThat(
            ProcessHandle.current()
                .descendants()
                .filter(ProcessHandle::isAlive)
                .filter(process -> process.info().command().orElse("").endsWith("tail")))
        .isEmpty();
  }
}

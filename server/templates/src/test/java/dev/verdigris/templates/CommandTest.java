package dev.verdigris.templates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
    List<String> words = List.of(command);
    return Command.run(
        words, new Template(Path.of("a.rhai"), directory.resolve("a.conf"), words), limit);
  }

  @Test
  void reportsExitStatusAndErrorOutputAsOneLine() throws InterruptedException {
    assertThat(run(LONG, "sh", "-c", "printf 'bad\\n\\033line 3\\n' >&2; exit 3"))
        .isEqualTo(new CommandEnd.Exited(3, "bad line 3"));
    assertThat(run(LONG, "true").isSuccess()).isTrue();
  }

  @Test
  void longErrorOutputIsCutAtItsBeginning() throws InterruptedException {
    assertThat(run(LONG, "sh", "-c", "seq 1000 >&2; exit 1").describe())
        .startsWith("ended with exit status 1: ...")
        .endsWith("999 1000")
        .hasSizeLessThan(ErrorOutput.SUMMARY_CHARACTERS_MAX + 50);
  }

  @Test
  void backgroundProcessNeitherDelaysTheCommandNorDiesOfItsErrorOutput() throws Exception {
    String script =
        "cd \"$0\"; mkfifo go; (read x <go; echo late >&2 && touch survived) >/dev/null &";

    assertThat(run(LONG, "sh", "-c", script, directory.toString()).isSuccess()).isTrue();

    Files.writeString(directory.resolve("go"), "\n");
    await().until(() -> Files.exists(directory.resolve("survived")));
  }

  @Test
  void recognizesPathVariablesInArgumentsAndScripts() throws Exception {
    String script = Files.writeString(directory.resolve("s"), "cp $VERDIGRIS_TARGET /x").toString();

    assertThat(Command.usesPaths(List.of("sh", "-c", "echo $VERDIGRIS_TEMPLATE"))).isTrue();
    assertThat(Command.usesPaths(List.of(script))).isTrue();
    assertThat(Command.usesPaths(List.of("sh", "-c", "true && " + script + " -v"))).isTrue();
    assertThat(Command.usesPaths(List.of("sh", "-c", "nginx -s reload"))).isFalse();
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

    assertThat(outcome).isEqualTo(new CommandEnd.TimedOut(Duration.ofMillis(200), ""));
    assertThat(
            ProcessHandle.current()
                .descendants()
                .filter(ProcessHandle::isAlive)
                .filter(process -> process.info().command().orElse("").endsWith("tail")))
        .isEmpty();
  }
}

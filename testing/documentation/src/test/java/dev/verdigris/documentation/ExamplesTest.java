package dev.verdigris.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the scripts in `examples` and the quick start's HTTP example on real nodes.
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class ExamplesTest {
  static final Path QUICK_START = Path.of("docs/getting-started/quick-start.md");

  private final List<Process> processes = new ArrayList<>();

  @TempDir private Path directory;

  @AfterEach
  void stopProcesses() throws InterruptedException {
    for (Process process : processes.reversed()) {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.destroy();
      descendants.forEach(ProcessHandle::destroy);
      process.waitFor();
      descendants.forEach(descendant -> descendant.onExit().join());
    }
  }

  static List<Path> expectedOutputs() throws IOException {
    return Repository.files(Repository.ROOT.resolve("examples"), "expected.txt");
  }

  @ParameterizedTest
  @MethodSource("expectedOutputs")
  void examplePrintsItsExpectedOutput(Path expected) throws IOException, InterruptedException {
    Process example = start("examples/" + expected.resolveSibling("run"));
    List<String> output = example.inputReader().lines().toList();

    assertThat(example.waitFor()).as("exit code; standard error: %s", errors()).isZero();
    assertThat(output)
        .isEqualTo(Files.readAllLines(Repository.ROOT.resolve("examples").resolve(expected)));
  }

  @Test
  void quickStartSubscriptionReceivesTheRowWrittenOnTheOtherNode()
      throws IOException, InterruptedException {
    List<String> blocks =
        ShellBlock.parse(QUICK_START).stream()
            .filter(block -> block.kind() == ShellBlock.Kind.EXAMPLE)
            .map(ShellBlock::commands)
            .toList();
    assertThat(blocks).as("start, subscribe, write").hasSize(3);

    BufferedReader cluster = start(blocks.get(0)).inputReader();
    String nodeA = readLineAfter(cluster, "Node A: http://");
    String nodeB = readLineAfter(cluster, "Node B: http://");
    BufferedReader events = start(blocks.get(1).replace("127.0.0.1:8081", nodeB)).inputReader();
    readLineAfter(events, "{\"eoq\"");
    assertThat(start(blocks.get(2).replace("127.0.0.1:8080", nodeA)).waitFor()).isZero();

    String event = "{\"change\"" + readLineAfter(events, "{\"change\"");
    assertThat(Files.readAllLines(Repository.ROOT.resolve(QUICK_START))).contains(event);
  }

  /// Starts shell commands in the repository root. Nodes that they start use free ports.
  private Process start(String commands) throws IOException {
    var builder =
        new ProcessBuilder("bash", "-e", "-c", commands)
            .directory(Repository.ROOT.toFile())
            .redirectError(ProcessBuilder.Redirect.appendTo(directory.resolve("errors").toFile()));
    builder.environment().put("VERDIGRIS", Repository.launcher().toString());
    builder.environment().put("PORT_A", "0");
    builder.environment().put("PORT_B", "0");
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  /// Skips to the first line that starts with `prefix`, and returns the rest of that line.
  private String readLineAfter(BufferedReader reader, String prefix) throws IOException {
    for (String line = reader.readLine(); line != null; line = reader.readLine()) {
      if (line.startsWith(prefix)) {
        return line.substring(prefix.length());
      }
    }
    throw new AssertionError("no line starts with " + prefix + "; standard error: " + errors());
  }

  private String errors() throws IOException {
    return Files.readString(directory.resolve("errors"));
  }
}

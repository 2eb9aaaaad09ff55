package dev.verdigris.documentation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs every block of shell commands in the documents as a reader would who pastes it.
///
/// In zsh where there is one: what it takes, bash takes too, if it can read it at all. The other
/// way round, comments and question marks fail.
@Order(1)
class PastedCommandsTest {
  private static final int READERS = 2;

  /// Two readers at a time, each with a node and every second page: they mostly wait.
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  @Execution(ExecutionMode.CONCURRENT)
  @Timeout(1800)
  void everyBlockWorks(int reader, @TempDir Path folder) throws IOException, InterruptedException {
    Path root = root();
    Path verdigris = root.resolve("cli/target/dist/verdigris/bin/verdigris");
    assumeTrue(Files.exists(verdigris), "`mvn verify` makes what this runs");
    String shell = isInstalled("zsh") ? "zsh" : "bash";
    var faults = new ArrayList<String>();
    int run = 0;
    try (var world = new World(folder, verdigris, shell)) {
      for (Block block : blocks(root, reader)) {
        String fault = world.run(block);
        run++;
        if (!fault.isEmpty()) {
          faults.add(block + " in " + shell + ": " + fault);
        }
        assertThat(
                new ProcessBuilder("bash", "-n", "-c", block.commands())
                    .inheritIO()
                    .start()
                    .waitFor())
            .as("bash reads %s", block)
            .isZero();
      }
    }
    assertThat(run).isGreaterThan(5);
    assertThat(faults).isEmpty();
  }

  private static List<Block> blocks(Path root, int reader) throws IOException {
    try (Stream<Path> files = Files.walk(root.resolve("docs"))) {
      List<List<Block>> pages =
          Stream.concat(
                  Stream.of("README.md"),
                  files
                      .map(root::relativize)
                      .map(Path::toString)
                      .filter(page -> page.endsWith(".md"))
                      .sorted())
              .map(
                  page ->
                      Block.of(root, page).stream()
                          .peek(block -> requireRun(root, block))
                          .filter(block -> block.when().isHere())
                          .peek(PastedCommandsTest::requireHarmless)
                          .toList())
              .filter(blocks -> !blocks.isEmpty())
              .toList();
      return IntStream.range(0, pages.size())
          .filter(page -> page % READERS == reader)
          .mapToObj(pages::get)
          .flatMap(List::stream)
          .toList();
    }
  }

  /// What does not run here has to run where its mark says.
  private static void requireRun(Path root, Block block) {
    String page = Path.of(block.page()).getFileName().toString().replace(".md", "");
    assertThat(
            !block.when().isOnHost()
                || page.equals("install")
                || Files.exists(root.resolve("build/packaging/before/" + page + ".sh")))
        .as("%s: what its host must have stands in build/packaging/before", block)
        .isTrue();
    assertThat(block.when() == Block.When.MAVEN && !page.equals("java-client"))
        .as("%s: `clients/java/try` reads java-client.md only", block)
        .isFalse();
  }

  /// What changes the machine must say so, or a test run would do it here.
  private static void requireHarmless(Block block) {
    assertThat(block.commands())
        .as("%s: mark it `<!-- sh: elsewhere -->`", block)
        .doesNotContainPattern(
            "\\b(apt|apt-get|systemctl|docker|sudo|useradd|mvn)\\b" + "|/(etc|opt|usr|var)/");
  }

  private static boolean isInstalled(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  private static Path root() {
    Path here = Path.of("").toAbsolutePath();
    while (!Files.isRegularFile(here.resolve("verdigris"))) {
      here = here.getParent();
    }
    return here;
  }
}

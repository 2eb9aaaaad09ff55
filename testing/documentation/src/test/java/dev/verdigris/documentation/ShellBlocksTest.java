package dev.verdigris.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the shell blocks of all Markdown pages as a reader who pastes them would.
///
/// The blocks run in zsh if it is installed, because zsh is stricter than bash: an unquoted
/// question mark, for example, fails there.
@Order(1)
class ShellBlocksTest {
  private static final int SHARDS = 2;

  /// The shards run concurrently, each with its own node, because they spend most time waiting.
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  @Execution(ExecutionMode.CONCURRENT)
  @Timeout(1800)
  @Tag("long")
  void sandboxBlocksSucceed(int shard, @TempDir Path directory)
      throws IOException, InterruptedException {
    Path launcher = Repository.launcher();
    String shell = isInstalled("zsh") ? "zsh" : "bash";
    List<ShellBlock> blocks = sandboxBlocks(shard);
    assertThat(blocks).hasSizeGreaterThan(5).allSatisfy(ShellBlocksTest::assertHarmless);
    var failures = new ArrayList<String>();
    try (var sandbox = new ShellSandbox(directory, launcher, shell)) {
      for (ShellBlock block : blocks) {
        sandbox.run(block).ifPresent(error -> failures.add(block + " in " + shell + ": " + error));
      }
    }
    assertThat(failures).isEmpty();
  }

  @Test
  void allBlocksAreValidBashWithoutComments() throws IOException, InterruptedException {
    for (ShellBlock block : allBlocks()) {
      Process check = new ProcessBuilder("bash", "-n", "-c", block.commands()).inheritIO().start();
      assertThat(check.waitFor()).as("bash syntax check of %s", block).isZero();
      assertThat(block.commands())
          .as("%s: interactive zsh treats a comment as arguments", block)
          .doesNotContainPattern("(?m)(^| )#( |$)");
    }
  }

  /// Readers also paste commands from blocks that are not fenced as `sh`.
  @Test
  void noCommandLineHasATrailingComment() throws IOException {
    for (Path page : Repository.files(Repository.ROOT, ".md")) {
      assertThat(Files.readString(Repository.ROOT.resolve(page)))
          .as("%s: interactive zsh treats a comment as arguments", page)
          .doesNotContainPattern(
              "(?m)^ *(\\./|mvn |verdigris |bench/|sudo |systemctl |curl ).* #(?: .*)?$");
    }
  }

  @Test
  void blocksOutsideTheSandboxAreOnPagesThatTheirRunnerReads() throws IOException {
    for (ShellBlock block : allBlocks()) {
      String page = String.valueOf(block.page().getFileName()).replace(".md", "");
      if (block.kind().runsOnHost() && !page.equals("install")) {
        assertThat(Repository.ROOT.resolve("build/packaging/before/" + page + ".sh"))
            .as("the script that prepares the host for %s", block)
            .exists();
      } else if (block.kind() == ShellBlock.Kind.MAVEN) {
        assertThat(page).as("the page that clients/java/try reads").isEqualTo("java-client");
      } else if (block.kind() == ShellBlock.Kind.EXAMPLE) {
        assertThat(block.page())
            .as("the page that ExamplesTest reads")
            .isEqualTo(ExamplesTest.QUICK_START);
      }
    }
  }

  private static List<ShellBlock> allBlocks() throws IOException {
    var blocks = new ArrayList<ShellBlock>();
    for (Path page : Repository.files(Repository.ROOT, ".md")) {
      blocks.addAll(ShellBlock.parse(page));
    }
    return blocks;
  }

  /// Assigns whole pages to shards, because a block can depend on earlier ones of its page.
  private static List<ShellBlock> sandboxBlocks(int shard) throws IOException {
    List<ShellBlock> blocks =
        allBlocks().stream().filter(block -> block.kind().runsInSandbox()).toList();
    List<Path> pages = blocks.stream().map(ShellBlock::page).distinct().toList();
    return blocks.stream().filter(block -> pages.indexOf(block.page()) % SHARDS == shard).toList();
  }

  /// Prevents a block that lacks its marker from modifying the machine that runs the tests.
  private static void assertHarmless(ShellBlock block) {
    assertThat(block.commands())
        .as("%s modifies the machine: mark it `<!-- sh: host -->` or `elsewhere`", block)
        .doesNotContainPattern(
            "\\b(apt|apt-get|systemctl|docker|sudo|useradd|mvn)\\b|/(etc|opt|usr|var)/");
  }

  private static boolean isInstalled(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
  }
}

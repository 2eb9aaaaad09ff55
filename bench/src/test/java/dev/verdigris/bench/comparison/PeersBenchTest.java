package dev.verdigris.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.harness.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class PeersBenchTest {
  /// A product that is not installed.
  private record MissingProduct(String name) implements Product {
    @Override
    public Deployment start(ProductSandbox sandbox) throws NotInstalledException {
      throw new NotInstalledException("apt install it");
    }
  }

  /// A product that starts but rejects every request.
  private record RejectingProduct(
      String name, String version, String writeGuarantee, List<ServerProcess> nodes)
      implements Product, Deployment {
    @Override
    public Deployment start(ProductSandbox sandbox) {
      return this;
    }

    @Override
    public Session connect() throws IOException {
      throw new IOException("too many clients");
    }

    @Override
    public Watch watch(int group, IntConsumer onRow) throws IOException {
      throw new IOException("too many watchers");
    }

    @Override
    public void fill(int group, int rows) throws IOException {
      throw new IOException("too many rows");
    }

    @Override
    public boolean spareHasRows(int group, int rows) {
      return false;
    }

    @Override
    public void replaceSpare() {}

    @Override
    public void close() {}
  }

  private static final List<Product> OTHERS =
      List.of(new MissingProduct("One"), new MissingProduct("Two"));

  @TempDir private Path programs;

  @Test
  @Tag("long")
  @Tag("extended")
  void runsVerdigrisAndSkipsMissingProductWithAdvice() throws Exception {
    var only = List.of("one", "join", "transactions", "reads", "events-500", "watchers");
    var progress = new ArrayList<String>();
    String table =
        PeersBench.run(new PeersSettings(only, 0.005, 1, programs), OTHERS, progress::add).table();
    assertThat(progress).contains("starting three nodes of One");
    assertThat(table)
        .contains("One was skipped: apt install it")
        .doesNotContain("Two")
        .contains("time for an empty node to replicate 5,000 rows")
        .contains("write to event at the last of 5 watchers");
    assertThat(table.lines().filter(line -> line.endsWith("  1 of 1")))
        .as("a rank in each row")
        .hasSize(7);
  }

  @Test
  @Tag("long")
  @Tag("extended")
  void reportsProductFailureAndKeepsOtherResults() throws Exception {
    var settings = new PeersSettings(List.of("join"), 0.001, 1, programs);
    String table =
        PeersBench.run(
                settings, List.of(new RejectingProduct("Full", "1", "none", List.of())), _ -> {})
            .table();

    assertThat(table).contains("Full failed at join: too many rows").contains("1 of 1");
  }

  @Test
  void onlyFiltersBenchmarksAndProductsIndependently() {
    var all = new PeersSettings(List.of(), 1, 1, programs);
    assertThat(names(all)).containsExactly("Verdigris", "One", "Two");
    var one = new PeersSettings(List.of("two", "reads"), 1, 1, programs);
    assertThat(names(one)).containsExactly("Verdigris", "Two");
    assertThat(one.benchmarks()).extracting(ComparisonBenchmark::name).containsExactly("reads");
    var alone = new PeersSettings(List.of("verdigris"), 1, 1, programs);
    assertThat(names(alone)).containsExactly("Verdigris");
    assertThat(alone.benchmarks()).hasSameSizeAs(all.benchmarks());
  }

  private static List<String> names(PeersSettings settings) {
    return settings.products(OTHERS).stream().map(Product::name).toList();
  }

  @Test
  void rejectsUnknownName() {
    var settings = new PeersSettings(List.of("three"), 1, 1, programs);
    assertThatThrownBy(() -> settings.check(OTHERS)).hasMessageContaining("two");
  }

  @Test
  void rejectsDuplicateName() {
    var settings = new PeersSettings(List.of(), 1, 1, programs);
    assertThatThrownBy(() -> settings.check(List.of(new MissingProduct("VERDIGRIS"))))
        .hasMessage("the name verdigris is already in use");
  }

  @Test
  void startsAdditionalBuildWithItsLauncher() throws Exception {
    Path launcher = programs.resolve("verdigris");
    assertThatThrownBy(() -> new VerdigrisProduct("before", launcher))
        .hasMessageContaining("not an executable file: " + launcher);

    Files.writeString(launcher, "#!/bin/sh\necho \"too old for $1\"\nexit 1\n");
    assertThat(launcher.toFile().setExecutable(true)).isTrue();
    try (var sandbox = new ProductSandbox(programs, _ -> {})) {
      assertThatThrownBy(() -> new VerdigrisProduct("before", launcher).start(sandbox))
          .hasMessageContaining("too old for agent");
    }
  }
}

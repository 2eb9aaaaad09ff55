package dev.verdigris.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that the committed charts show the committed benchmark results.
class BenchmarkChartTest {
  @ParameterizedTest
  @ValueSource(strings = {"accuracy", "corrosion", "peers"})
  void committedChartMatchesItsResultFile(String name) throws IOException {
    Path results = Repository.ROOT.resolve("docs/performance");
    Path generated = Repository.ROOT.resolve("testing/documentation/target/" + name + ".svg");
    Files.createDirectories(generated.resolveSibling(""));
    byte[] json = Files.readAllBytes(results.resolve(name + ".json"));
    Files.writeString(
        generated,
        name.equals("accuracy") ? AccuracyChart.render(json) : BenchmarkChart.render(json));

    assertThat(results.resolve(name + ".svg"))
        .as("the chart is stale; run: cp %s %s", generated, results)
        .hasSameTextualContentAs(generated);
  }
}

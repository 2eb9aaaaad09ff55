package dev.verdigris.bench.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.bench.postgres.PostgresBench.Series;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PostgresBenchTest {
  @Test
  void sixRoundsRunThreeNodesInEveryOrder() {
    assertThat(IntStream.range(0, 6).mapToObj(round -> PostgresBench.order(round, 3)))
        .doesNotHaveDuplicates()
        .allSatisfy(order -> assertThat(order).containsExactlyInAnyOrder(0, 1, 2));
  }

  /// The ratio of the median rates would be 0.75.
  @Test
  void reportsTheMedianAndRangeOfPerRoundRatios() {
    var baseline =
        new Series("baseline", List.of(1_000.0, 2_000.0, 3_000.0), List.of(60.0, 30.0, 20.0));
    var subject =
        new Series("postgres", List.of(900.0, 1_500.0, 3_300.0), List.of(66.0, 45.0, 18.0));

    assertThat(PostgresBench.lines("reads", List.of(baseline, subject)))
        .isEqualToNormalizingWhitespace(
            """
            reads baseline 2,000 30
                  postgres 1,500 0.90 (0.75-1.10) 45 1.10 (0.90-1.50)
            """);
  }
}

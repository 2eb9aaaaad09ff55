package dev.verdigris.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResultRowTest {
  @Test
  void ratioIsMedianOfPerRoundRatios() {
    ResultRow row = row(Metric.higherIsBetter("writes", "/s"), "verdigris", 100, 10, 40);
    add(row, "other", 50, 20, 80);
    assertThat(row.value("verdigris")).isEqualTo(40);
    assertThat(row.value("other")).isEqualTo(50);
    assertThat(row.ratio("verdigris", "other")).isEqualTo(0.5);
  }

  @Test
  void ranksHigherThroughputAndLowerLatencyFirst() {
    ResultRow writes = row(Metric.higherIsBetter("writes", "/s"), "verdigris", 30);
    add(writes, "fast", 40);
    add(writes, "slow", 20);
    assertThat(writes.rank("fast")).isEqualTo(1);
    assertThat(writes.rank("verdigris")).isEqualTo(2);
    assertThat(writes.rank("slow")).isEqualTo(3);

    ResultRow delay = row(Metric.lowerIsBetter("delay", "ms"), "verdigris", 30);
    add(delay, "slow", 40);
    add(delay, "fast", 20);
    assertThat(delay.rank("verdigris")).isEqualTo(2);
    assertThat(delay.ratio("verdigris", "slow")).isGreaterThan(1);
    assertThat(delay.ratio("verdigris", "fast")).isLessThan(1);
  }

  @Test
  void productWithoutResultIsNotRanked() {
    ResultRow row = row(Metric.higherIsBetter("transactions", "/s"), "verdigris", 30, 30);
    add(row, "other", Double.NaN, Double.NaN);
    assertThat(row.value("other")).isNaN();
    assertThat(row.ratio("verdigris", "other")).isNaN();
    assertThat(row.rank("verdigris")).isEqualTo(1);
    assertThat(row.rankedCount()).isEqualTo(1);
  }

  @Test
  void medianOfTwoRoundsIsTheirMean() {
    assertThat(row(Metric.higherIsBetter("writes", "/s"), "verdigris", 10, 30).value("verdigris"))
        .isEqualTo(20);
  }

  private static ResultRow row(Metric metric, String product, double... rounds) {
    var row = new ResultRow(metric);
    add(row, product, rounds);
    return row;
  }

  private static void add(ResultRow row, String product, double... rounds) {
    for (double value : rounds) {
      row.add(product, value);
    }
  }
}

package dev.verdigris.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ResultRowTest {
  @Test
  void ratioIsMedianOfPerRoundRatios() {
    ResultRow line = line(Metric.higherIsBetter("writes", "/s"), "ours", 100, 10, 40);
    add(line, "theirs", 50, 20, 80);
    assertThat(line.value("ours")).isEqualTo(40);
    assertThat(line.value("theirs")).isEqualTo(50);
    assertThat(line.ratio("ours", "theirs")).isEqualTo(0.5);
  }

  @Test
  void ranksHigherThroughputAndLowerLatencyFirst() {
    ResultRow writes = line(Metric.higherIsBetter("writes", "/s"), "ours", 30);
    add(writes, "fast", 40);
    add(writes, "slow", 20);
    assertThat(writes.rank("fast")).isEqualTo(1);
    assertThat(writes.rank("ours")).isEqualTo(2);
    assertThat(writes.rank("slow")).isEqualTo(3);

    ResultRow delay = line(Metric.lowerIsBetter("delay", "ms"), "ours", 30);
    add(delay, "slow", 40);
    add(delay, "fast", 20);
    assertThat(delay.rank("ours")).isEqualTo(2);
    assertThat(delay.ratio("ours", "slow")).isGreaterThan(1);
    assertThat(delay.ratio("ours", "fast")).isLessThan(1);
  }

  @Test
  void productWithoutResultIsNotRanked() {
    ResultRow line = line(Metric.higherIsBetter("transactions", "/s"), "ours", 30, 30);
    add(line, "theirs", Double.NaN, Double.NaN);
    assertThat(line.value("theirs")).isNaN();
    assertThat(line.ratio("ours", "theirs")).isNaN();
    assertThat(line.rank("ours")).isEqualTo(1);
    assertThat(line.rankedCount()).isEqualTo(1);
  }

  @Test
  void medianOfTwoRoundsIsTheirMean() {
    assertThat(line(Metric.higherIsBetter("writes", "/s"), "ours", 10, 30).value("ours"))
        .isEqualTo(20);
  }

  private static ResultRow line(Metric metric, String product, double... rounds) {
    var line = new ResultRow(metric);
    add(line, product, rounds);
    return line;
  }

  private static void add(ResultRow line, String product, double... rounds) {
    for (double value : rounds) {
      line.add(product, value);
    }
  }
}

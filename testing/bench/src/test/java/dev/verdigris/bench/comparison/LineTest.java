package dev.verdigris.bench.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LineTest {
  @Test
  void productsAreComparedWithinTheirRoundsNotByTheirMedians() {
    Line line = line(Measure.most("writes", "/s"), "ours", 100, 10, 40);
    add(line, "theirs", 50, 20, 80);
    assertThat(line.value("ours")).isEqualTo(40);
    assertThat(line.value("theirs")).isEqualTo(50);
    assertThat(line.ratio("ours", "theirs")).isEqualTo(0.5);
  }

  @Test
  void whoDoesMoreIsFirstAndSoIsWhoTakesLess() {
    Line writes = line(Measure.most("writes", "/s"), "ours", 30);
    add(writes, "fast", 40);
    add(writes, "slow", 20);
    assertThat(writes.place("fast")).isEqualTo(1);
    assertThat(writes.place("ours")).isEqualTo(2);
    assertThat(writes.place("slow")).isEqualTo(3);

    Line delay = line(Measure.least("delay", "ms"), "ours", 30);
    add(delay, "slow", 40);
    add(delay, "fast", 20);
    assertThat(delay.place("ours")).isEqualTo(2);
    assertThat(delay.ratio("ours", "slow")).isGreaterThan(1);
    assertThat(delay.ratio("ours", "fast")).isLessThan(1);
  }

  @Test
  void whoCannotDoItHasNoPlaceAndTakesNone() {
    Line line = line(Measure.most("transactions", "/s"), "ours", 30, 30);
    add(line, "theirs", Double.NaN, Double.NaN);
    assertThat(line.value("theirs")).isNaN();
    assertThat(line.ratio("ours", "theirs")).isNaN();
    assertThat(line.place("ours")).isEqualTo(1);
    assertThat(line.places()).isEqualTo(1);
  }

  @Test
  void ofTwoRoundsTheMedianIsBetweenThem() {
    assertThat(line(Measure.most("writes", "/s"), "ours", 10, 30).value("ours")).isEqualTo(20);
  }

  private static Line line(Measure measure, String product, double... rounds) {
    var line = new Line(measure);
    add(line, product, rounds);
    return line;
  }

  private static void add(Line line, String product, double... rounds) {
    for (double value : rounds) {
      line.add(product, value);
    }
  }
}

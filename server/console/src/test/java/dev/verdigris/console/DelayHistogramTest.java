package dev.verdigris.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class DelayHistogramTest {
  private final DelayHistogram histogram = new DelayHistogram();

  @Test
  void boundsOverestimateDelaysByAtMostTenPercent() {
    histogram.add(Duration.ofSeconds(2));
    histogram.add(Duration.ofMillis(3));
    histogram.add(Duration.ofMillis(3));
    List<List<Number>> buckets = histogram.buckets();
    assertThat(buckets).extracting(bucket -> bucket.getLast().longValue()).containsExactly(2L, 1L);
    assertThat(buckets.getFirst().getFirst().doubleValue()).isBetween(3.0, 3.3);
    assertThat(buckets.getLast().getFirst().doubleValue()).isBetween(2000.0, 2200.0);
  }

  @Test
  void countsDelaysOutsideItsRange() {
    histogram.add(Duration.ZERO);
    histogram.add(Duration.ofSeconds(Long.MAX_VALUE));
    assertThat(histogram.buckets()).hasSize(2);
  }
}

package dev.verdigris.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LagTrendTest {
  private final LagTrend trend = new LagTrend(0);

  @Test
  void nodeIsBehindWhileOldVersionsAreArriving() {
    assertThat(isBehind(0, 100)).isFalse();
    assertThat(isBehind(3_600, 101)).isTrue();
    assertThat(isBehind(1_800, 200)).isTrue();
    assertThat(isBehind(0, 201)).isFalse();
  }

  @Test
  void versionThatNeverArrivesStopsCounting() {
    assertThat(isBehind(0, 100)).isFalse();
    assertThat(isBehind(29, 129)).isTrue();
    assertThat(isBehind(60, 160)).isFalse();
  }

  @Test
  void oldGapDoesNotDelayAStartingGateway() {
    assertThat(isBehind(3_600, 1)).isFalse();
  }

  private boolean isBehind(double lagSeconds, long nowSeconds) {
    return trend.update(lagSeconds, TimeUnit.SECONDS.toNanos(nowSeconds));
  }
}

package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BulkWindowTest {
  private final BulkWindow window = new BulkWindow();

  /// Sends over a link that loses packets beyond a queue of 200 ms, and returns the last round-trip time.
  private double transfer(double baseSeconds, double bytesPerSecond) {
    double rtt = baseSeconds;
    for (int round = 0; round < 60; round++) {
      window.update((long) (rtt * 1e9), true, rtt - baseSeconds > 0.2);
      rtt = Math.max(baseSeconds, window.bytes() / bytesPerSecond);
    }
    return rtt;
  }

  @ParameterizedTest
  @CsvSource({"0.001, 1e9", "0.08, 5e4", "0.08, 1.25e6", "0.24, 6.25e6", "0.28, 1e8"})
  void fillsTheLinkAndKeepsItsQueueShort(double baseSeconds, double bytesPerSecond) {
    assertThat(transfer(baseSeconds, bytesPerSecond) - baseSeconds).isBetween(0.01, 0.1);
  }

  @Test
  void fillsTheLinkAgainAfterTheRouteHasBecomeLonger() {
    transfer(0.02, 6.25e6);

    assertThat(transfer(0.3, 6.25e6)).isBetween(0.31, 0.4);
  }

  @Test
  void growsOnlyWhileItLimitsTheSender() {
    double before = window.bytes();

    window.update(1_000_000, false, false);

    assertThat(window.bytes()).isEqualTo(before);
  }
}

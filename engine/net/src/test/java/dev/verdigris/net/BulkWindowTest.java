package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BulkWindowTest {
  private static final long UNLIMITED = Long.MAX_VALUE;

  /// Enough per round trip that the loss of one is not heavy.
  private static final int PACKETS = 100;

  private static final int PACKET_BYTES = 1_200;

  private final BulkWindow window = new BulkWindow();

  /// Sends over a link that loses packets beyond a queue of 200 ms, and returns the last round-trip time.
  private double transfer(double baseSeconds, double bytesPerSecond) {
    double rtt = baseSeconds;
    for (int round = 0; round < 60; round++) {
      window.update((long) (rtt * 1e9), UNLIMITED, true, PACKETS, rtt - baseSeconds > 0.2 ? 1 : 0);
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
  void restartShrinksALargeWindowButDoesNotEnlargeASmallOne() {
    transfer(0.24, 6.25e6);
    window.restart();
    assertThat(window.bytes()).isEqualTo(new BulkWindow().bytes());

    transfer(0.24, 1e4);
    double small = window.bytes();
    window.restart();
    assertThat(window.bytes()).isEqualTo(small).isLessThan(new BulkWindow().bytes());
  }

  @Test
  void fillsTheLinkAgainAfterTheRouteHasBecomeLonger() {
    transfer(0.02, 6.25e6);

    assertThat(transfer(0.3, 6.25e6)).isBetween(0.31, 0.4);
  }

  @ParameterizedTest
  @CsvSource({"4, 0.08, 0.5, 0.2", "8, 0.24, 0.5, 0.2", "8, 0.24, 0.5, 2", "8, 0.24, 3, 0.2"})
  void connectionsShareAThinLinkWithoutFillingItsBuffer(
      int connections, double baseSeconds, double mbit, double bufferSeconds) {
    double bytesPerSecond = mbit * 1e6 / 8;
    List<BulkWindow> windows = Stream.generate(BulkWindow::new).limit(connections).toList();
    double smoothedRtt = baseSeconds;
    boolean hasLost = false;
    var delays = new DoubleSummaryStatistics();
    int roundsWithLoss = 0;
    for (int round = 0; round < 400; round++) {
      for (BulkWindow each : windows) {
        each.update((long) (smoothedRtt * 1e9), UNLIMITED, true, PACKETS, hasLost ? 1 : 0);
      }
      double bytes = windows.stream().mapToDouble(BulkWindow::bytes).sum();
      double delay = Math.max(0, bytes / bytesPerSecond - baseSeconds);
      hasLost = delay > bufferSeconds;
      double rtt = baseSeconds + Math.min(delay, bufferSeconds);
      // QUIC gives each packet's sample a weight of one eighth.
      smoothedRtt = rtt + (smoothedRtt - rtt) * Math.pow(0.875, bytes / connections / 1_200);
      if (round >= 100) {
        delays.accept(delay);
        roundsWithLoss += hasLost ? 1 : 0;
      }
    }

    assertThat(delays.getAverage()).isBetween(0.01, 0.2);
    assertThat(roundsWithLoss).isLessThan(10);
  }

  @ParameterizedTest
  @CsvSource({"0.02, 2, 0.05", "0.02, 5, 0.01", "0.01, 20, 0.005", "0.08, 10, 0"})
  void shortBufferLosesFewPacketsAndTheLinkStaysBusy(
      double baseSeconds, double mbit, double bufferSeconds) {
    double bytesPerSecond = mbit * 1e6 / 8;
    long capacity = Math.round(bytesPerSecond * (baseSeconds + bufferSeconds) / PACKET_BYTES);
    int rounds = 400;
    long allSent = 0;
    long allLost = 0;
    for (int round = 0; round < rounds; round++) {
      long sent = Math.round(window.bytes() / PACKET_BYTES);
      long lost = Math.max(0, sent - capacity);
      double rtt = Math.max(baseSeconds, (sent - lost) * PACKET_BYTES / bytesPerSecond);
      // BBR allows twice what the path holds, whatever it loses.
      window.update((long) (rtt * 1e9), 2 * capacity * PACKET_BYTES, true, sent, lost);
      allSent += sent;
      allLost += lost;
    }

    assertThat((double) allLost / allSent).isLessThan(0.1);
    assertThat((double) (allSent - allLost) / (rounds * capacity)).isGreaterThan(0.8);
  }

  @Test
  void lightRandomLossDoesNotShrinkTheWindow() {
    double largest = 0;
    for (int round = 0; round < 10; round++) {
      long sent = Math.round(window.bytes() / PACKET_BYTES);
      window.update(240_000_000, UNLIMITED, true, sent, Math.ceilDiv(sent, 50));
      assertThat(window.bytes()).isGreaterThan(largest);
      largest = window.bytes();
    }
  }

  @Test
  void moderateDelayOfABusyHostLeavesAUsableWindow() {
    window.update(50_000_000, UNLIMITED, true, PACKETS, 0);
    for (int round = 0; round < 10; round++) {
      window.update(900_000_000, UNLIMITED, true, PACKETS, 1);
    }

    for (int round = 0; round < 200; round++) {
      window.update(round % 5 == 0 ? 50_000_000 : 200_000_000, UNLIMITED, true, PACKETS, 0);
    }

    assertThat(window.bytes()).isGreaterThanOrEqualTo(16 << 10);
  }

  @Test
  void growsOnlyWhileItLimitsTheSender() {
    double before = window.bytes();

    window.update(1_000_000, UNLIMITED, false, PACKETS, 0);

    assertThat(window.bytes()).isEqualTo(before);
  }
}

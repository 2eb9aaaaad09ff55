package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class ReadBacklogDetectorTest {
  private static final int FULL = Sockets.PACKETS_PER_READ_MAX;

  private long nanos;
  private int reports;
  private final EmbeddedChannel socket =
      new EmbeddedChannel(new ReadBacklogDetector(() -> nanos, () -> reports++));

  @Test
  void socketThatStaysFullIsReportedOncePerInterval() {
    read(FULL, FULL);
    assertThat(reports).isZero();
    read(FULL, FULL, FULL);
    assertThat(reports).isEqualTo(2);
    assertThat(socket.inboundMessages()).hasSize(5 * FULL);
  }

  @Test
  void burstsWithAnEmptySocketInBetweenAreNotReported() {
    read(FULL, FULL, FULL - 1, FULL, FULL, 1, FULL);
    assertThat(reports).isZero();
  }

  /// Two reads take one interval.
  private void read(int... packetsPerRead) {
    for (int packets : packetsPerRead) {
      nanos += ReadBacklogDetector.REPORT_INTERVAL.toNanos() / 2;
      socket.writeInbound(Collections.nCopies(packets, "packet").toArray());
    }
  }
}

package dev.verdigris.sim.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.sim.schedule.Schedule;
import dev.verdigris.sim.schedule.SeededRandom;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConnectionsTest {
  private final Schedule schedule = new Schedule();

  /// Packets take 100 ms.
  private final SimNetwork network =
      new SimNetwork(UniformLatency.glomers(2), schedule, new SeededRandom(1));

  private final Connections connections = network.modelConnections();

  @BeforeEach
  void endWarmUp() {
    connections.chargeHandshakes();
  }

  @Test
  void onlyTheFirstDatagramWaitsForTwoRoundTrips() {
    assertThat(millisToDeliver(0, 1)).isEqualTo(500);
    assertThat(millisToDeliver(0, 1)).isEqualTo(100);
    assertThat(connections.handshakes()).isOne();
  }

  @Test
  void responseNeedsNoConnectionOfItsOwnButARequestDoes() {
    millisToDeliver(0, 1);
    assertThat(millisToDeliver(1, 0, true)).isEqualTo(100);
    assertThat(millisToDeliver(1, 0)).isEqualTo(500);
    assertThat(connections.countOpen(schedule.elapsedNanos())).containsExactly(2, 2);
  }

  @Test
  void idleConnectionIsKeptAliveAndThenClosed() {
    millisToDeliver(0, 1);
    advance(Duration.ofMinutes(5));
    assertThat(connections.countOpen(schedule.elapsedNanos())).containsExactly(0, 0);
    assertThat(connections.keepAlives(schedule.elapsedNanos())).isOne();
    assertThat(millisToDeliver(0, 1)).isEqualTo(500);
  }

  private long millisToDeliver(int from, int to) {
    return millisToDeliver(from, to, false);
  }

  private long millisToDeliver(int from, int to, boolean isResponse) {
    Duration start = schedule.elapsed();
    network.datagram(from, to, isResponse, 0, () -> {});
    assertThat(schedule.step(Long.MAX_VALUE)).isTrue();
    return schedule.elapsed().minus(start).toMillis();
  }

  private void advance(Duration time) {
    schedule.after(time, () -> {});
    assertThat(schedule.step(Long.MAX_VALUE)).isTrue();
  }
}

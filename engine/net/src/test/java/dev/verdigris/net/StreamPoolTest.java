package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StreamPoolTest {
  private static final long RTT = 1_000;

  private final StreamPool<String> pool = new StreamPool<>();

  @Test
  void reusesStreamOnlyAfterTwoRoundTrips() {
    assertThat(pool.acquire(0, RTT)).isNull();
    assertThat(pool.offer("a", 0)).isTrue();
    assertThat(pool.acquire(2 * RTT - 1, RTT)).isNull();
    assertThat(pool.acquire(2 * RTT, RTT)).isEqualTo("a");
    assertThat(pool.acquire(3 * RTT, RTT)).isNull();
    assertThat(pool.acquire(4 * RTT, RTT)).isEqualTo("a");
  }

  @Test
  void limitsTheNumberOfStreams() {
    for (int i = 0; i < StreamPool.STREAMS_MAX; i++) {
      assertThat(pool.offer("stream " + i, 0)).isTrue();
    }
    assertThat(pool.offer("one too many", 0)).isFalse();
  }

  @Test
  void doesNotReuseRemovedStream() {
    pool.offer("a", 0);
    pool.offer("b", 0);
    pool.remove("a");
    assertThat(pool.acquire(2 * RTT, RTT)).isEqualTo("b");
    assertThat(pool.acquire(2 * RTT, RTT)).isNull();
  }
}

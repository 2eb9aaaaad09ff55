package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StreamPoolTest {
  private static final long RTT = 1_000;

  private final StreamPool<String> kept = new StreamPool<>();

  @Test
  void aStreamIsFreeWhenItsLastMessageMustHaveArrived() {
    assertThat(kept.take(0, RTT)).isNull();
    assertThat(kept.keep("a", 0)).isTrue();
    assertThat(kept.take(2 * RTT - 1, RTT)).isNull();
    assertThat(kept.take(2 * RTT, RTT)).isEqualTo("a");
    assertThat(kept.take(3 * RTT, RTT)).isNull();
    assertThat(kept.take(4 * RTT, RTT)).isEqualTo("a");
  }

  @Test
  void onlySomeStreamsAreKept() {
    for (int i = 0; i < StreamPool.STREAMS_MAX; i++) {
      assertThat(kept.keep("stream " + i, 0)).isTrue();
    }
    assertThat(kept.keep("one too many", 0)).isFalse();
  }

  @Test
  void aStreamThatThePeerRefusedIsNotTakenAgain() {
    kept.keep("a", 0);
    kept.keep("b", 0);
    kept.forget("a");
    assertThat(kept.take(2 * RTT, RTT)).isEqualTo("b");
    assertThat(kept.take(2 * RTT, RTT)).isNull();
  }
}

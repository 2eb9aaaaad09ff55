package dev.verdigris.net;

import static dev.verdigris.net.DialRateLimiter.BURST;
import static dev.verdigris.net.DialRateLimiter.INTERVAL_NANOS;
import static dev.verdigris.net.DialRateLimiter.WAITING_MAX;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DialRateLimiterTest {
  @Test
  void burstStartsAtOnceAndFurtherDialsQueueUpToTheLimit() {
    var limiter = new DialRateLimiter(0);
    long now = 1_000 * INTERVAL_NANOS; // unused time earns no more than one burst
    for (int dial = 0; dial < BURST; dial++) {
      assertThat(limiter.reserve(now)).hasValue(0);
    }
    for (int dial = 1; dial <= WAITING_MAX; dial++) {
      assertThat(limiter.reserve(now)).hasValue(dial * INTERVAL_NANOS);
    }
    assertThat(limiter.reserve(now)).isEmpty();
    assertThat(limiter.reserve(now + INTERVAL_NANOS)).hasValue(WAITING_MAX * INTERVAL_NANOS);
  }
}

package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  @Test
  void delaysGrowToLimitAndShrinkAfterReset() {
    var backoff = new Backoff(new Random(1));
    assertThat(backoff.next()).isLessThan(Backoff.INITIAL_MAX_DELAY);
    var delays = Stream.generate(backoff::next).limit(200).toList();
    assertThat(delays)
        .allMatch(delay -> delay.compareTo(Backoff.MAX_DELAY) < 0)
        .anyMatch(delay -> delay.compareTo(Duration.ofSeconds(9)) > 0);
    backoff.reset();
    assertThat(backoff.next()).isLessThan(Backoff.INITIAL_MAX_DELAY);
  }
}

package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
  @Test
  void pausesGrowToALimitAndAreShortAgainWhenAllIsWell() {
    var backoff = new Backoff(new Random(1));
    assertThat(backoff.next()).isLessThan(Backoff.FIRST_MAX);
    var pauses = Stream.generate(backoff::next).limit(200).toList();
    assertThat(pauses)
        .allMatch(pause -> pause.compareTo(Backoff.LONGEST) < 0)
        .anyMatch(pause -> pause.compareTo(Duration.ofSeconds(9)) > 0);
    backoff.reset();
    assertThat(backoff.next()).isLessThan(Backoff.FIRST_MAX);
  }
}

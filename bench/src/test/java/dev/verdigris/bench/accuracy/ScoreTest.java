package dev.verdigris.bench.accuracy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ScoreTest {
  private static final long SECOND = 1_000_000_000;

  private static Round.Query answered(long usable, long returned, boolean expectsResponse) {
    var query = new Round.Query(usable, expectsResponse);
    query.respond(returned);
    return query;
  }

  @Test
  void averagesOverHostsAndWeightsByTime() {
    var wrong =
        new Round(0, List.of(answered(0b0011, 0b1110, true), answered(0b0011, 0b0011, true)));
    var right = new Round(3 * SECOND, List.of(answered(0b0011, 0b0011, true)));
    assertThat(Score.of(List.of(wrong, right), 10 * SECOND)).isEqualTo(new Score(1.5, 3));
  }

  @Test
  void distinguishesHostsBeyondThe32nd() {
    var round = new Round(0, List.of(answered(1L << 1 | 1L << 63, 1L << 33, true)));
    assertThat(Score.of(List.of(round), SECOND)).isEqualTo(new Score(2, 1));
  }

  @Test
  void silenceOnARunningHostOmitsEveryUsableInstance() {
    var round = new Round(0, List.of(new Round.Query(0b111, true), answered(0b111, 0b111, true)));
    assertThat(Score.of(List.of(round), SECOND)).isEqualTo(new Score(1.5, 0));
  }

  @Test
  void hostThatDoesNotRunIsLeftOut() {
    var round = new Round(0, List.of(new Round.Query(0b111, false), answered(0b111, 0b110, true)));
    assertThat(Score.of(List.of(round), SECOND)).isEqualTo(new Score(1, 0));
    assertThat(new Round.Query(0, false).isRight()).isFalse();
  }
}

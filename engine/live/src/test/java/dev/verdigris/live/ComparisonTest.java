package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class ComparisonTest {
  private static final byte[] SAME = {1};
  private static final byte[] OTHER = {2};

  @Test
  void equalRowsCountAsOftenAsTheyAreThere() {
    var kept = new Comparison();
    kept.keep(11, 7, SAME);
    kept.keep(12, 7, OTHER);
    kept.keep(13, 7, SAME);
    kept.keep(14, 7, SAME);
    assertThat(kept.isKept(7, SAME)).isTrue();
    assertThat(kept.isKept(7, SAME)).isTrue();
    assertThat(kept.isKept(7, OTHER)).isTrue();
    assertThat(kept.isKept(7, OTHER)).isFalse();
    assertThat(kept.takeLeft(7)).isEqualTo(14);
    assertThat(kept.takeLeft(7)).isZero();
    var left = new ArrayList<Long>();
    kept.forEachLeft((row, _) -> left.add(row));
    assertThat(left).isEmpty();
  }

  /// As in a view that shows one column with few values.
  @Test
  void aMillionEqualRowsAreComparedInOnePass() {
    int count = 1_000_000;
    var kept = new Comparison();
    for (int i = 0; i < count; i++) {
      kept.keep(i + 1, 7, SAME);
    }
    long found =
        Assertions.assertTimeoutPreemptively(
            Duration.ofSeconds(30),
            () -> IntStream.range(0, count).filter(_ -> kept.isKept(7, SAME)).count());
    assertThat(found).isEqualTo(count);
  }
}

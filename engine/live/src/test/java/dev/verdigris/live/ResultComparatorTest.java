package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class ResultComparatorTest {
  private static final byte[] SAME = {1};
  private static final byte[] OTHER = {2};

  @Test
  void matchesEachDuplicateRowOnce() {
    var comparator = new ResultComparator();
    comparator.addStored(11, 7, SAME);
    comparator.addStored(12, 7, OTHER);
    comparator.addStored(13, 7, SAME);
    comparator.addStored(14, 7, SAME);
    assertThat(comparator.matchUnchanged(7, SAME)).isTrue();
    assertThat(comparator.matchUnchanged(7, SAME)).isTrue();
    assertThat(comparator.matchUnchanged(7, OTHER)).isTrue();
    assertThat(comparator.matchUnchanged(7, OTHER)).isFalse();
    assertThat(comparator.matchByKey(7)).isEqualTo(14);
    assertThat(comparator.matchByKey(7)).isZero();
    var unmatched = new ArrayList<Long>();
    comparator.forEachUnmatched((row, _) -> unmatched.add(row));
    assertThat(unmatched).isEmpty();
  }

  /// This happens in a view of one column with few distinct values.
  @Test
  void comparesMillionEqualRowsInLinearTime() {
    int count = 1_000_000;
    var comparator = new ResultComparator();
    for (int i = 0; i < count; i++) {
      comparator.addStored(i + 1, 7, SAME);
    }
    long found =
        Assertions.assertTimeoutPreemptively(
            Duration.ofSeconds(30),
            () ->
                IntStream.range(0, count).filter(_ -> comparator.matchUnchanged(7, SAME)).count());
    assertThat(found).isEqualTo(count);
  }
}

package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.plan.KeyRange;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.live.plan.Probe;
import dev.verdigris.live.plan.Rows;
import dev.verdigris.model.SqlValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShapesTest {
  private final Shapes shapes = new Shapes();
  private final QueryTemplate low = shape(within(1, 9));
  private final QueryTemplate twice = shape(within(20, 29), within(40, 49));
  private final QueryTemplate asking = shape(within(1, 9), new Probe.Ask("SELECT 1", 0));

  @Test
  void aShapeIsNotLookedAtForRowsOutsideItsRanges() {
    assertThat(reading(SqlValue.of(9))).containsExactly(low, asking);
    assertThat(reading(SqlValue.of(10), SqlValue.of(19))).containsExactly(asking);
    assertThat(reading(SqlValue.of(49))).containsExactly(twice, asking);
    assertThat(reading(SqlValue.of(20), SqlValue.of(1))).containsExactly(low, twice, asking);
  }

  @Test
  void aKeyThatIsNoWholeNumberMayConcernEach() {
    QueryTemplate empty = shape(within(5, 2));
    assertThat(reading(SqlValue.of(99), SqlValue.of("x")))
        .containsExactly(low, twice, asking, empty);
  }

  @Test
  void aShapeThatIsRemovedIsNotLookedAt() {
    shapes.remove(low);
    assertThat(shapes.reading("t", KeyRange.ALL)).containsExactly(twice, asking);
  }

  private List<QueryTemplate> reading(SqlValue... keys) {
    return shapes.reading("t", KeyRange.around(Stream.of(keys).map(List::of).toList()));
  }

  private static Probe within(long first, long last) {
    return new Probe.Same(0, new KeyRange(first, last));
  }

  private QueryTemplate shape(Probe... probes) {
    return shapes.of(
        new Plan.Keyed(
            new TreeMap<>(Map.of("t", List.of(probes))), List.of(), new Rows("SELECT 1", 0), 0));
  }
}

package dev.verdigris.live;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.live.plan.KeyRange;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.live.plan.Probe;
import dev.verdigris.live.plan.RowQuery;
import dev.verdigris.model.SqlValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TemplateIndexTest {
  private final TemplateIndex templates = new TemplateIndex();
  private final QueryTemplate low = template(within(1, 9));
  private final QueryTemplate twoRanges = template(within(20, 29), within(40, 49));
  private final QueryTemplate withLookup = template(within(1, 9), new Probe.Lookup("SELECT 1", 0));

  @Test
  void skipsTemplateForKeysOutsideItsRanges() {
    assertThat(affectedBy(SqlValue.of(9))).containsExactly(low, withLookup);
    assertThat(affectedBy(SqlValue.of(10), SqlValue.of(19))).containsExactly(withLookup);
    assertThat(affectedBy(SqlValue.of(49))).containsExactly(twoRanges, withLookup);
    assertThat(affectedBy(SqlValue.of(20), SqlValue.of(1)))
        .containsExactly(low, twoRanges, withLookup);
  }

  @Test
  void nonIntegerKeyAffectsAllTemplates() {
    QueryTemplate empty = template(within(5, 2));
    assertThat(affectedBy(SqlValue.of(99), SqlValue.of("x")))
        .containsExactly(low, twoRanges, withLookup, empty);
  }

  @Test
  void removedTemplateIsNotReturned() {
    templates.remove(low);
    assertThat(templates.affectedBy("t", KeyRange.ALL)).containsExactly(twoRanges, withLookup);
  }

  private List<QueryTemplate> affectedBy(SqlValue... keys) {
    return templates.affectedBy("t", KeyRange.enclosing(Stream.of(keys).map(List::of).toList()));
  }

  private static Probe within(long first, long last) {
    return new Probe.SameKey(0, new KeyRange(first, last));
  }

  private QueryTemplate template(Probe... probes) {
    return templates.getOrCreate(
        new Plan.Keyed(
            new TreeMap<>(Map.of("t", List.of(probes))), List.of(), new RowQuery("SELECT 1", 0), 0),
        _ -> false);
  }
}

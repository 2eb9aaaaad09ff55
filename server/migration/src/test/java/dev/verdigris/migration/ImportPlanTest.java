package dev.verdigris.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportPlanTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # Consul | node | recorded | its source | overwrites | decision
          1 |   |   |       | false | write
          2 | 1 | 1 | here  | false | write
            | 1 | 1 | here  | false | delete
          1 | 1 | 1 | here  | false | nothing
          1 | 1 |   |       | false | settle
            |   | 1 | here  | false | settle
          1 | 2 | 1 | here  | true  | keep
          1 |   | 1 | here  | false | keep
            | 1 |   |       | true  | keep
          1 | 2 |   |       | false | conflict
          2 | 3 | 1 | here  | false | conflict
            | 2 | 1 | here  | false | conflict
          2 | 3 | 1 | here  | true  | write
          2 | 1 | 1 | other | false | conflict
          1 | 1 | 1 | other | false | nothing
            | 1 | 1 | other | true  | nothing
          """)
  void decidesByWhichSideHasChanged(
      @Nullable String consul,
      @Nullable String node,
      @Nullable String recorded,
      @Nullable String source,
      boolean overwrites,
      String expected) {
    ImportPlan plan =
        ImportPlan.of(
            consul == null ? Map.of() : Map.of("k", consul),
            node == null ? Map.of() : Map.of("k", node),
            recorded == null || source == null
                ? Map.of()
                : Map.of("k", new ImportPlan.Recorded(source, recorded)),
            "here",
            overwrites);

    var decisions = new ArrayList<String>();
    plan.writes().forEach((_, _) -> decisions.add("write"));
    plan.deletes().forEach((_, _) -> decisions.add("delete"));
    plan.settled().forEach(_ -> decisions.add("settle"));
    plan.changedHere().forEach(_ -> decisions.add("keep"));
    plan.conflicts().forEach((_, _) -> decisions.add("conflict"));
    assertThat(decisions.isEmpty() ? "nothing" : String.join(" ", decisions)).isEqualTo(expected);
  }
}

package dev.verdigris.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DifferenceTest {
  /// Each word is the answer in one round, and each letter an item.
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the node catches up late        | b b b       | a a b    | ''
          an instance flaps               | a b a       | b a b    | ''
          instances are being replaced    | ab ac ad    | a ab ac  | ''
          one is missing among the others | abx acx adx | a ab ac  | q: Consul has d, x, a; Verdigris has c, a
          only Consul follows the changes | a b a       | x x x    | q: Consul has a; Verdigris has x
          """)
  void reportsOnlyWhatChangesDoNotExplain(
      String situation, String consul, String node, String expected) throws Exception {
    Iterator<String> theirs = List.of(consul.split(" ")).iterator();
    Iterator<String> ours = List.of(node.split(" ")).iterator();

    List<String> found =
        Difference.lasting(
            _ ->
                List.of(
                    new Difference(
                        "q", Set.of(theirs.next().split("")), Set.of(ours.next().split("")))),
            Duration.ZERO);

    assertThat(String.join("", found)).as(situation).isEqualTo(expected);
  }
}

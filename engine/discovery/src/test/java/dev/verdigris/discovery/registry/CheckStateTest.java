package dev.verdigris.discovery.registry;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.model.Status;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckStateTest {
  private static final Map<Character, Status> LETTERS =
      Map.of('p', Status.PASSING, 'w', Status.WARNING, 'c', Status.CRITICAL);

  @ParameterizedTest
  @CsvSource({
    "1, 1, 1, pwcp, pwcp",
    "2, 1, 1, cpcppc, ccccpc",
    "4, 1, 1, pcp, pcc",
    "1, 4, 4, cpccc, cpppp",
    "1, 3, 3, pccpccc, ppppppc",
    "1, 2, 3, pcccp, ppwcp",
    "1, 1, 3, ccp, ccp"
  })
  void thresholdsCountConsecutiveResults(
      int passing, int warning, int critical, String results, String statuses) {
    var state = new CheckState(Status.CRITICAL, "", 0);
    var thresholds = new CheckDefinition.Thresholds(passing, warning, critical);

    for (int i = 0; i < results.length(); i++) {
      state.onProbe(requireNonNull(LETTERS.get(results.charAt(i))), "output", thresholds, i);
      assertThat(state.status())
          .as("after result %d", i)
          .isEqualTo(LETTERS.get(statuses.charAt(i)));
    }
  }

  @Test
  void outputAloneChangesAtMostOncePerInterval() {
    var state = new CheckState(Status.CRITICAL, "", 0);

    assertThat(state.set(Status.CRITICAL, "first", 1)).isTrue();
    assertThat(state.set(Status.CRITICAL, "second", 2)).isTrue();
    assertThat(state.set(Status.CRITICAL, "third", 3)).isFalse();
    assertThat(state.set(Status.CRITICAL, "third", 2 + CheckState.OUTPUT_INTERVAL.toMillis()))
        .isTrue();
  }
}

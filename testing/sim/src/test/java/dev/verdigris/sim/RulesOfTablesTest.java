package dev.verdigris.sim;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Each rule of clients' tables is needed: runs as those of [ClientsTablesTest] fail without it.
class RulesOfTablesTest {
  private static final int SEEDS_MAX = 200;

  /// The search begins with these, in which most rules show. Should that change, it takes longer.
  private static final long[] TELLING = {9, 14, 1, 27};

  @ParameterizedTest
  @EnumSource
  void aClusterThatBreaksTheRuleIsFound(RuleOfTables rule) {
    LongStream seeds =
        LongStream.concat(LongStream.of(TELLING), LongStream.rangeClosed(1, SEEDS_MAX));
    assertThatThrownBy(() -> seeds.forEach(seed -> ClientsTablesTest.run(seed, rule.broken())))
        .message()
        .containsPattern(rule.symptom);
  }
}

package dev.verdigris.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WordingRulesTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"It begins anew.", "void beginAnew() {}", "SNAPSHOT_GIVER", "Small letters"})
  void reportsTermInProseAndInIdentifiersAtItsLine(String line) {
    assertThat(WordingRules.check("A.java", "first line\n" + line))
        .extracting(Finding::line)
        .containsExactly(2);
  }

  @Test
  void suggestsTheReplacementOfEachTerm() {
    assertThat(WordingRules.check("A.java", "unsteady, anew").toString())
        .containsSubsequence("write non-deterministic", "write again");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a new node", "createsANewActor", "recommended", "undertaker"})
  void acceptsWordsThatMerelyContainATerm(String line) {
    assertThat(WordingRules.check("A.java", line)).isEmpty();
  }
}

package dev.verdigris.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonTextTest {
  @Test
  void parsesEveryTypeAndKeepsTheLastValueOfARepeatedKey() {
    assertThat(JsonText.parse(" {\"a\": 1, \"a\" : [-2, -0.0, 1E2, true, null, \"\\u00e9\\n\"]} "))
        .isEqualTo(
            Map.of("a", Arrays.asList(BigInteger.valueOf(-2), 0.0, 100.0, true, null, "é\n")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          [1,     | 3: unexpected end of input
          "a      | 2: unexpected end of input
          01      | 1: trailing characters
          [1 2]   | 3: ']' was expected
          {a:1}   | 1: '"' was expected
          [tru]   | 1: a value was expected
          1.e2    | 2: a value was expected
          "\\x"   | 3: unknown escape
          "\\u0g" | 4: bad \\u escape
          """)
  void reportsPositionAndReasonOfMalformedText(String text, String expected) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonText.parse(text))
        .withMessage("malformed JSON at character " + expected);
  }

  @Test
  void limitsNestingAndNumberLength() {
    String deepest = "[".repeat(JsonText.NESTING_MAX) + "]".repeat(JsonText.NESTING_MAX);
    String longest = "1".repeat(JsonText.NUMBER_CHARACTERS_MAX);
    assertThat(JsonText.parse(deepest)).hasToString(deepest);
    assertThat(JsonText.parse(longest)).hasToString(longest);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonText.parse("[" + deepest + "]"))
        .withMessageEndingWith("nested too deep");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonText.parse(longest + "1"))
        .withMessageEndingWith("the number is too long");
  }
}

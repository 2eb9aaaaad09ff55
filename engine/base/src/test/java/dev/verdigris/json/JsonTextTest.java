package dev.verdigris.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTextTest {
  @Test
  void parsesEveryTypeAndKeepsTheLastValueOfARepeatedKey() {
    assertThat(JsonText.parse(" {\"a\": 1, \"a\" : [-2, -0.0, 1E2, true, null, \"\\u00e9\\n\"]} "))
        .isEqualTo(Map.of("a", Arrays.asList(-2L, 0.0, 100.0, true, null, "é\n")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          [1,     | 3: Unexpected end-of-input
          "a      | 2: Unexpected end-of-input
          01      | 1: Invalid numeric value
          1 2     | 2: more text follows the first value
          [1 2]   | 3: Unexpected character ('2'
          {a:1}   | 1: Unexpected character ('a'
          [tru]   | 1: Unrecognized token 'tru'
          1.e2    | 1: Unexpected character ('e'
          "\\x"   | 2: Unrecognized character escape
          "\\u0g" | 4: Unexpected character ('g'
          """)
  void reportsPositionAndReasonOfMalformedText(String text, String expected) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonText.parse(text))
        .withMessageStartingWith("malformed JSON at character " + expected);
  }

  @Test
  void integerIsABigIntegerOnlyBeyond64Bits() {
    assertThat(JsonText.parse("9223372036854775807")).isEqualTo(Long.MAX_VALUE);
    assertThat(JsonText.parse("9223372036854775808")).isEqualTo(BigInteger.ONE.shiftLeft(63));
  }

  @Test
  void acceptsAKeyOfAnyLength() {
    String key = "k".repeat(100_000);
    assertThat(JsonText.parse("{\"" + key + "\": 1}")).isEqualTo(Map.of(key, 1L));
  }

  @Test
  void limitsNestingAndNumberLength() {
    String deepest = "[".repeat(JsonText.NESTING_MAX) + "]".repeat(JsonText.NESTING_MAX);
    String longest = "1".repeat(JsonText.NUMBER_CHARACTERS_MAX);
    assertThat(JsonText.parse(deepest)).hasToString(deepest);
    assertThat(JsonText.parse(longest)).hasToString(longest);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonText.parse("[" + deepest + "]"))
        .withMessageEndingWith("nesting depth (129) exceeds the maximum allowed (128)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> JsonText.parse(longest + "1"))
        .withMessageEndingWith("length (1001) exceeds the maximum allowed (1000)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"NaN", "-Infinity", "+1", "0x1f", "// a", "# a", "[\u001e]", "[1", "[1}"})
  void errorNamesNoSettingOfTheParser(String text) {
    assertThatThrownBy(() -> JsonText.parse(text))
        .hasMessageStartingWith("malformed JSON")
        .message()
        .doesNotContain("Feature", "`", "enabl");
  }
}

package dev.verdigris.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShellWordsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '#',
      value = {
        "cp  a b            | cp,a,b",
        "cp 'a b' \"c d\"e  | cp,a b,c de",
        "a\\ b '' \"\\$x\\n\" | a b,,$x\\n",
        "'\\' $HOME *       | \\,$HOME,*",
      })
  void splitsWordsLikePosixShell(String line, String words) {
    assertThat(ShellWords.split(line)).isEqualTo(List.of(words.split(",")));
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '#',
      value = {"a 'b", "a \"b'"})
  void rejectsUnclosedQuote(String line) {
    assertThatThrownBy(() -> ShellWords.split(line)).hasMessageContaining("Unclosed quote");
  }
}

package dev.verdigris.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.reference.GeneratedPage.Row;
import java.util.List;
import org.junit.jupiter.api.Test;

class GeneratedPageTest {
  private static final String PAGE =
      """
      <!-- generated: a -->
      | Name |
      |---|
      %s

      Text.

      <!-- generated: ab -->
      %s
      """;

  @Test
  void replacesRowsByLongestPrefixAndKeepsTheText() {
    List<Row> rows = List.of(Row.of("abc", "$1"), Row.of("ac", "x|y"));
    assertThat(GeneratedPage.fill(PAGE.formatted("| old |\n| older |", "old"), rows))
        .isEqualTo(PAGE.formatted("| x\\|y |", "| $1 |"));
  }

  @Test
  void rejectsARowWithoutATableAndATableWithoutRows() {
    String page = PAGE.formatted("", "");
    assertThatThrownBy(() -> GeneratedPage.fill(page, List.of(Row.of("b", ""))))
        .hasMessageContaining("add a prefix of b");
    assertThatThrownBy(() -> GeneratedPage.fill(page, List.of(Row.of("a", ""))))
        .hasMessageContaining("each prefix must select a row");
  }
}

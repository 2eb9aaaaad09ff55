package dev.verdigris.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TableLayoutTest {
  private static final List<List<String>> SERVICES =
      List.of(
          List.of("name", "host", "port"),
          List.of("a service with a long name", "host-1", "80002"),
          List.of("\u6771\u4eac\u306e\u30b5\u30fc\u30d3\u30b9", "\ud83d\ude80", "7"));

  @Test
  void showsTableUnchangedWhenItFits() {
    assertThat(TableLayout.of(SERVICES, 41))
        .isEqualTo(
            new TableLayout(
                List.of(
                    "name                        host    port",
                    "a service with a long name  host-1  80002",
                    "\u6771\u4eac\u306e\u30b5\u30fc\u30d3\u30b9"
                        + "              \ud83d\ude80      7"),
                3));
  }

  @Test
  void truncatesWidestColumnsFirstWithEllipsis() {
    assertThat(TableLayout.of(SERVICES, 25))
        .isEqualTo(
            new TableLayout(
                List.of(
                    "name        host    port",
                    "a service\u2026  host-1  80002",
                    "\u6771\u4eac\u306e\u30b5\u2026   \ud83d\ude80      7"),
                3));
  }

  @Test
  void omitsColumnsThatDoNotFitAndMarksEveryTruncation() {
    assertThat(TableLayout.of(SERVICES, 18))
        .isEqualTo(
            new TableLayout(
                List.of(
                    "name     host    \u2026",
                    "a serv\u2026  host-1  \u2026",
                    "\u6771\u4eac\u306e\u2026  \ud83d\ude80      \u2026"),
                2));
    for (int width = 4; width < 60; width++) {
      for (String line : TableLayout.of(SERVICES, width).lines()) {
        assertThat(TerminalText.width(line)).isLessThanOrEqualTo(width);
        assertThat(line).doesNotContainPattern("\\b8(0(0(0)?)?)?$");
      }
    }
  }
}

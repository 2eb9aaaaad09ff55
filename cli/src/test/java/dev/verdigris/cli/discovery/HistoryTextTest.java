package dev.verdigris.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HistoryTextTest {
  @Test
  void massFailureIsOneEventWithItsFirstInstances() {
    List<HistoryRow> entries = IntStream.range(0, 30).mapToObj(i -> left("n" + i, "")).toList();

    assertThat(HistoryText.lines(entries, false))
        .hasSize(6)
        .startsWith("1970-01-01T00:00:01Z  left     30 instances of web on 30 nodes")
        .last()
        .asString()
        .contains("and 26 more");
    assertThat(HistoryText.lines(entries, true)).hasSize(31);
  }

  @Test
  void outputOfACheckCannotControlTheTerminal() {
    assertThat(HistoryText.lines(List.of(left("a", "\033[2J\nx")), false))
        .containsExactly("1970-01-01T00:00:01Z  left     web on a: it failed: ·[2J·x");
  }

  private static HistoryRow left(String node, String detail) {
    return new HistoryRow(
        1_000, 1_000, 1, 1, "left", "web", "web", node, "", "it failed", detail, "", "");
  }
}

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

  @Test
  void enteredLineStatesHowLongThatInstanceWasOut() {
    HistoryRow left = row(0, "left", "a");

    assertThat(
            lastLine(
                left, row(5_000, "left", "b"), row(9_000, "out", "a"), row(25_400, "entered", "a")))
        .isEqualTo("1970-01-01T00:00:25Z  entered  web on a: why; was out for 25 s");
    assertThat(lastLine(left, row(85_000, "entered", "a"))).endsWith("out for 1 min 25 s");
    assertThat(lastLine(left, row(7_500_000, "entered", "a"))).endsWith("out for 2 h 5 min");
  }

  @Test
  void enteredLineOmitsADurationThatIsUnknownOrBelowOneSecond() {
    HistoryRow left = row(10_000, "left", "a");
    HistoryRow entered = row(60_000, "entered", "a");

    assertThat(
            List.of(
                lastLine(entered),
                lastLine(left, row(20_000, "gap", ""), entered),
                lastLine(left, row(20_000, "flapped", "a"), entered),
                lastLine(left, row(10_900, "entered", "a")),
                lastLine(left, row(5_000, "entered", "a"))))
        .allSatisfy(line -> assertThat(line).endsWith("web on a: why"));
  }

  @Test
  void summaryStatesItsLastCauseAndThenAnUnusualFinalState() {
    assertThat(summary("returned", "no check is critical", "check c is critical: 2750 ms"))
        .endsWith(
            "web on a: 10 changes in brief interruptions since 1970-01-01T00:00:01Z; last cause:"
                + " check c is critical: 2750 ms; afterwards returned");
    assertThat(summary("returned", "check c is warning", "check c is critical"))
        .endsWith("last cause: check c is critical; afterwards returned: check c is warning");
    assertThat(summary("left_out", "check c is critical", "check d is critical"))
        .endsWith("last cause: check d is critical; afterwards left out: check c is critical");
  }

  @Test
  void summaryOfAnEarlierReleaseClaimsNeitherBrevityNorACause() {
    assertThat(summary("returned", "no check is critical", ""))
        .endsWith(
            "a: 10 changes since 1970-01-01T00:00:01Z, and then returned: no check is critical");
  }

  private static HistoryRow left(String node, String detail) {
    return new HistoryRow(
        1_000, 1_000, 1, 1, "left", "web", "web", node, "dc1", "", "it failed", detail, "", "");
  }

  private static HistoryRow row(long millis, String change, String node) {
    return new HistoryRow(
        millis, millis, millis, 1, change, "web", "web", node, "dc1", "", "why", "", "", "");
  }

  private static String lastLine(HistoryRow... entries) {
    return HistoryText.lines(List.of(entries), false).getLast();
  }

  private static String summary(String after, String reason, String between) {
    return lastLine(
        new HistoryRow(
            9_000, 1_000, 1, 10, "flapped", "web", "web", "a", "dc1", after, reason, "", between,
            ""));
  }
}

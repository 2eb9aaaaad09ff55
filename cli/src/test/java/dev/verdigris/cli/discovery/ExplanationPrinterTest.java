package dev.verdigris.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.admin.ExplanationReply;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExplanationPrinterTest {
  private static final Instant NOW = Instant.parse("2026-01-02T12:00:00Z");

  private static List<String> print(String id, Instant since, String detail) {
    Map<String, Object> observation =
        Map.of(
            "observer", "b",
            "subject", "port",
            "result", "open",
            "since", since.toEpochMilli(),
            "detail", detail);
    Map<String, Object> instance =
        Map.of("id", id, "node", "c", "reason", "passing", "observations", List.of(observation));
    var text = new StringWriter();
    new ExplanationPrinter(new PrintWriter(text), NOW)
        .print(List.of(ExplanationReply.fromJson(instance)));
    return text.toString().lines().toList();
  }

  @ParameterizedTest
  @CsvSource({
    "2026-01-02T11:59:24Z, 36 s ago",
    "2026-01-02T10:59:59.5Z, 2026-01-02T10:59:59Z",
    "2026-01-02T12:00:05Z, 2026-01-02T12:00:05Z",
    "1970-01-01T00:00:00Z, ''"
  })
  void onlyTimesOfTheLastHourAreRelative(Instant since, String shown) {
    assertThat(print("web", since, "ok").getLast()).matches("b +port +open +" + shown + " +ok *");
  }

  @Test
  void outputOfACheckStaysOnOneShortLineAndCannotControlTheTerminal() {
    List<String> lines = print("web\033[2J", NOW, "500\r\n\033[2J" + "x".repeat(500));

    assertThat(lines).hasSize(4).noneMatch(line -> line.contains("\033"));
    assertThat(lines.getLast()).contains("500 ").hasSizeLessThan(120);
  }
}

package dev.verdigris.cli.discovery;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.sql.RowPrinter;
import dev.verdigris.cli.sql.TerminalText;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Prints the result of `service explain`: a verdict and a table of observations for each instance.
record ExplanationPrinter(PrintWriter out, Instant now) {
  private static final int DETAIL_COLUMNS_MAX = 60;

  void print(List<@Nullable Object> instances) {
    String separator = "";
    for (Map<?, ?> instance : JsonFields.objects(instances)) {
      out.print(separator);
      printInstance(instance);
      separator = "\n";
    }
  }

  private void printInstance(Map<?, ?> instance) {
    String heading =
        "%s on %s (%s) is %s: %s"
            .formatted(
                instance.get("id"),
                instance.get("node"),
                ServiceCommand.address(instance),
                Boolean.TRUE.equals(instance.get("returned")) ? "returned" : "left out",
                instance.get("reason") + evidence(instance));
    out.print(TerminalText.visible(heading) + "\n");
    RowPrinter table = Format.TABLE.printer(out, true);
    table.columns(List.of("observer", "subject", "result", "since", "detail"));
    for (Map<?, ?> seen : JsonFields.objects(instance.get("observations"))) {
      String detail = String.valueOf(seen.get("detail")).strip().replaceAll("\\s+", " ");
      table.row(
          Arrays.<@Nullable Object>asList(
              seen.get("observer"),
              seen.get("subject"),
              seen.get("result"),
              seen.get("since") instanceof Number millis ? time(millis.longValue()) : "",
              TerminalText.truncate(detail, DETAIL_COLUMNS_MAX)));
    }
    table.end();
  }

  /// Names the rank unless it is the usual one.
  private static String evidence(Map<?, ?> instance) {
    return instance.get("evidence") instanceof String rank
            && !List.of("none", "current").contains(rank)
        ? " (evidence: " + rank + ")"
        : "";
  }

  /// Recent times are relative, because the question is usually what has just happened.
  private String time(long unixMillis) {
    Instant at = Instant.ofEpochMilli(unixMillis);
    Duration age = Duration.between(at, now);
    if (unixMillis == 0) {
      return "";
    }
    return age.toSeconds() >= 0 && age.toHours() < 1
        ? age.toSeconds() + " s ago"
        : at.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}

package dev.verdigris.cli.discovery;

import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.sql.RowPrinter;
import dev.verdigris.cli.sql.TerminalText;
import dev.verdigris.discovery.admin.ExplanationReply;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints the result of `service explain`: a verdict and a table of observations for each instance.
record ExplanationPrinter(PrintWriter out, Instant now) {
  private static final int DETAIL_COLUMNS_MAX = 60;

  void print(List<ExplanationReply> instances) {
    String separator = "";
    for (ExplanationReply instance : instances) {
      out.print(separator);
      printInstance(instance);
      separator = "\n";
    }
  }

  private void printInstance(ExplanationReply instance) {
    String heading =
        "%s on %s (%s) is %s: %s"
            .formatted(
                instance.id(),
                instance.node(),
                ServiceCommand.address(instance.address(), instance.port()),
                instance.isReturned() ? "returned" : "left out",
                instance.reason() + evidence(instance));
    out.print(TerminalText.visible(heading) + "\n");
    RowPrinter table = Format.TABLE.printer(out, true);
    table.columns(List.of("observer", "subject", "result", "since", "detail"));
    for (ExplanationReply.Observation seen : instance.observations()) {
      String detail = seen.detail().strip().replaceAll("\\s+", " ");
      table.row(
          Arrays.<@Nullable Object>asList(
              seen.observer(),
              seen.subject(),
              seen.result(),
              time(seen.sinceMillis()),
              TerminalText.truncate(detail, DETAIL_COLUMNS_MAX)));
    }
    table.end();
  }

  /// Names the rank unless it is the usual one.
  private static String evidence(ExplanationReply instance) {
    String rank = instance.evidence();
    return !List.of("", "none", "current").contains(rank) ? " (evidence: " + rank + ")" : "";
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

package dev.verdigris.cli.discovery;

import dev.verdigris.admin.JsonFields;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.discovery.definition.GoDuration;
import dev.verdigris.discovery.history.HistoryQuery;
import dev.verdigris.discovery.historyservice.HistoryRequest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `service history` command.
@Command(
    name = "history",
    description = "List when instances entered or left this node's answers, and why.")
final class ServiceHistoryCommand extends CliCommand implements Runnable {
  @Parameters(paramLabel = "SERVICE", arity = "0..1", description = "List only this service.")
  private String service = "";

  @Option(
      names = "--node",
      paramLabel = "NAME",
      description = "List only the instances on this node.")
  private String node = "";

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Start of the period: an age such as 90m or 7d, or a time such as 2026-03-01T22:00, in"
              + " UTC unless it has an offset (default: 24 hours before its end).")
  private @Nullable String since;

  @Option(names = "--until", paramLabel = "TIME", description = "End of the period (default: now).")
  private @Nullable String until;

  @Option(
      names = "--limit",
      paramLabel = "N",
      description = "Read only the newest N entries (default: 20000).")
  private int limit = 20_000;

  @Option(names = "--all", description = "List every instance of an event, not only the first few.")
  private boolean listsAll;

  @Option(names = "--json", description = "Print JSON, with every instance.")
  private boolean json;

  @Override
  public void run() {
    Instant now = Instant.now();
    long end = until == null ? Long.MAX_VALUE : parseTime("--until", until, now);
    long start =
        since == null
            ? Math.min(end, now.toEpochMilli()) - Duration.ofDays(1).toMillis()
            : parseTime("--since", since, now);
    if (limit < 1) {
      throw usageError("--limit must be at least 1");
    } else if (start > end) {
      throw usageError("--since must be earlier than --until");
    }
    var newestFirst = new ArrayList<Map<?, ?>>();
    long cursor = 0;
    long begins;
    do {
      int pageSize = Math.min(HistoryQuery.LIMIT_MAX, limit - newestFirst.size());
      Object page =
          ask(new HistoryRequest(new HistoryQuery(service, node, start, end, cursor, pageSize)))
              .getFirst();
      newestFirst.addAll(JsonFields.objects(JsonFields.at(page, "entries")));
      cursor = JsonFields.number(page, "next");
      begins = JsonFields.number(page, "begins");
    } while (cursor != 0 && newestFirst.size() < limit);

    if (json) {
      printLine(PrettyJson.of(newestFirst.reversed()));
    } else {
      List<HistoryRow> rows = newestFirst.reversed().stream().map(HistoryRow::fromJson).toList();
      long from = cursor == 0 ? Math.max(start, begins) : rows.getFirst().timeMillis();
      printLine(
          (rows.isEmpty() ? "No changes since " : "Changes since ")
              + HistoryText.time(from)
              + (from == begins ? ", when this node's history begins" : ""));
      HistoryText.lines(rows, listsAll).forEach(this::printLine);
      if (rows.isEmpty() && !(service + node).isEmpty()) {
        printNotice(
            "verdigris: an unknown name has no changes either; see `verdigris service list`");
      }
    }
    if (cursor != 0) {
      printNotice("verdigris: older entries are omitted; raise --limit, or use --until");
    }
  }

  /// Returns a Unix time in milliseconds.
  private long parseTime(String option, String text, Instant now) {
    Duration age =
        text.matches("\\d{1,5}d")
            ? Duration.ofDays(Long.parseLong(text.substring(0, text.length() - 1)))
            : GoDuration.parse(text);
    if (age != null) {
      return now.minus(age.abs()).toEpochMilli();
    }
    String time = text.replace(' ', 'T');
    time += time.contains("T") ? "" : "T00:00";
    try {
      return OffsetDateTime.parse(time.matches(".*T.*[Z+-].*") ? time : time + "Z")
          .toInstant()
          .toEpochMilli();
    } catch (DateTimeException | ArithmeticException _) {
      throw usageError(
          option
              + " must be an age such as 90m or 7d, or a time such as 2026-03-01T22:00, not '"
              + text
              + "'");
    }
  }
}

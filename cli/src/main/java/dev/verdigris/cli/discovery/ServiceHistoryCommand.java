package dev.verdigris.cli.discovery;

import dev.verdigris.admin.FieldWriter;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.discovery.history.HistoryQuery;
import dev.verdigris.discovery.historyservice.HistoryReply;
import dev.verdigris.discovery.historyservice.HistoryRequest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `service history` command.
@Command(
    name = "history",
    description =
        "List when instances entered or left this node's answers and why, and who changed services"
            + " or deleted keys through this node.")
final class ServiceHistoryCommand extends CliCommand implements Runnable {

  private static final Duration DAY = Duration.ofDays(1);

  /// What a node has reported, the oldest first.
  private record History(
      List<HistoryReply.Entry> entries,
      List<HistoryReply.Request> requests,
      long beginsMillis,
      boolean lacksEntries,
      boolean lacksRequests) {}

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
          "Start of the period: an age such as 90m or 7d, or a time such as 22:00 or"
              + " 2026-03-01T22:00, in UTC unless it has an offset (default: 24 hours before its"
              + " end).")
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

  @Option(
      names = "--requests",
      description = "List only the requests of clients, with their users.")
  private boolean listsOnlyRequests;

  @Option(names = "--json", description = "Print JSON, with every instance.")
  private boolean json;

  @Override
  public void run() {
    Instant now = Instant.now();
    long start = since == null ? 0 : parseTime("--since", since, now, now);
    long end = Long.MAX_VALUE;
    if (until != null) {
      // A time of day is the first one after the start.
      Instant latest = since == null ? now : Instant.ofEpochMilli(start).plus(DAY);
      end = parseTime("--until", until, now, latest);
    }
    if (since == null) {
      start = Math.min(end, now.toEpochMilli()) - DAY.toMillis();
    }
    if (limit < 1) {
      throw usageError("--limit must be at least 1");
    } else if (start > end) {
      throw usageError("--since must be earlier than --until");
    }
    History history = read(start, end);
    if (json) {
      printLine(
          PrettyJson.of(
              FieldWriter.encode(listsOnlyRequests ? history.requests : history.entries)));
    } else {
      print(history, start);
    }
    if (history.lacksEntries) {
      printNotice("verdigris: older entries are omitted; raise --limit, or use --until");
    }
    if (history.lacksRequests && (listsOnlyRequests || !json)) {
      printNotice("verdigris: older requests are omitted; use --until");
    }
  }

  private History read(long start, long end) {
    HistoryReply first = readPage(start, end, 0, limit);
    var entries = new ArrayList<HistoryReply.Entry>();
    long cursor = 0;
    if (!listsOnlyRequests) {
      do {
        HistoryReply page =
            cursor == 0 ? first : readPage(start, end, cursor, limit - entries.size());
        entries.addAll(page.entries());
        cursor = page.next();
      } while (cursor != 0 && entries.size() < limit);
    }
    return new History(
        entries.reversed(),
        first.requests().reversed(),
        first.beginsMillis(),
        cursor != 0,
        first.hasMoreRequests());
  }

  private HistoryReply readPage(long start, long end, long cursor, int wanted) {
    int size = Math.min(HistoryQuery.LIMIT_MAX, wanted);
    return fetch(
            new HistoryRequest(new HistoryQuery(service, node, start, end, cursor, size)),
            HistoryReply::fromJson)
        .getFirst();
  }

  private void print(History history, long start) {
    List<HistoryRow> entries = history.entries.stream().map(HistoryRow::of).toList();
    List<HistoryRow> rows =
        HistoryRow.merge(entries, history.requests.stream().map(HistoryRow::ofRequest).toList());
    long from =
        history.lacksEntries
            ? entries.getFirst().timeMillis()
            : Math.max(start, history.beginsMillis);
    printLine(
        (rows.isEmpty() ? "No changes since " : "Changes since ")
            + HistoryText.time(from)
            + (from == history.beginsMillis ? ", when this node's history begins" : ""));
    HistoryText.lines(rows, listsAll).forEach(this::printLine);
    if (rows.isEmpty() && !(service + node).isEmpty()) {
      printNotice("verdigris: an unknown name has no changes either; see `verdigris service list`");
    }
    printHint(
        "Each node lists only its own requests. To find a user, run `verdigris service history"
            + " --requests` on the instance's node, or on the node that got the request.");
  }

  /// Returns a Unix time in milliseconds.
  private long parseTime(String option, String text, Instant now, Instant latest) {
    try {
      return HistoryTimes.parse(text, now, latest).toEpochMilli();
    } catch (DateTimeException | ArithmeticException _) {
      throw usageError(
          option
              + " must be an age such as 90m or 7d, or a time such as 22:00 or 2026-03-01T22:00,"
              + " not '"
              + text
              + "'");
    }
  }
}

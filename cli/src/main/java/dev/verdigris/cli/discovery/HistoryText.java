package dev.verdigris.cli.discovery;

import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.cli.sql.TerminalText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/// Formats entries of the service history for a terminal.
public final class HistoryText {
  /// An event with more instances gets a heading, and only this many are listed.
  private static final int LISTED_MAX = 4;

  private HistoryText() {}

  /// @param entries the oldest first
  /// @param listsAll whether to list every instance of a large event
  public static List<String> lines(List<Map<?, ?>> entries, boolean listsAll) {
    Map<Long, List<Map<?, ?>>> events =
        entries.stream().collect(Collectors.groupingBy(each -> number(each, "event")));
    var printed = new HashSet<Long>();
    var lines = new ArrayList<String>();
    for (Map<?, ?> entry : entries) {
      List<Map<?, ?>> event = Objects.requireNonNull(events.get(number(entry, "event")));
      String change = text(entry, "change");
      String time = time(number(entry, "time"));
      if (change.equals("gap")) {
        lines.add(
            line(
                time(number(entry, "since")),
                change,
                "until " + time + ", " + text(entry, "reason")));
      } else if (event.size() <= LISTED_MAX) {
        lines.add(line(time, change, describe(entry)));
      } else if (printed.add(number(entry, "event"))) {
        lines.add(
            line(
                time,
                change,
                event.size()
                    + " instances of "
                    + names(event, "service")
                    + " on "
                    + names(event, "node")));
        event.stream()
            .limit(listsAll ? event.size() : LISTED_MAX)
            .forEach(each -> lines.add(line("", "", "  " + describe(each))));
        if (!listsAll) {
          lines.add(
              line("", "", "  and " + (event.size() - LISTED_MAX) + " more; --all lists them"));
        }
      }
    }
    return lines;
  }

  static String time(long unixMillis) {
    return Instant.ofEpochMilli(unixMillis).truncatedTo(ChronoUnit.SECONDS).toString();
  }

  private static String line(String time, String change, String description) {
    return TerminalText.visible("%-20s  %-7s  %s".formatted(time, change, description));
  }

  private static String describe(Map<?, ?> entry) {
    String service = text(entry, "service");
    String id = text(entry, "id");
    var line = new StringBuilder(id.equals(service) ? id : service + "/" + id);
    line.append(" on ").append(text(entry, "node")).append(": ");
    if (number(entry, "count") > 1) {
      line.append(
          "%s changes since %s, and then %s: "
              .formatted(
                  number(entry, "count"),
                  time(number(entry, "since")),
                  text(entry, "after").replace('_', ' ')));
    }
    String detail = text(entry, "detail");
    return line + text(entry, "reason") + (detail.isEmpty() ? "" : ": " + detail);
  }

  private static String names(List<Map<?, ?>> event, String field) {
    List<String> names = event.stream().map(each -> text(each, field)).distinct().sorted().toList();
    return names.size() <= LISTED_MAX ? String.join(", ", names) : names.size() + " " + field + "s";
  }
}

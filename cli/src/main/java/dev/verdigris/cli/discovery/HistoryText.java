package dev.verdigris.cli.discovery;

import dev.verdigris.cli.sql.TerminalText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Formats entries of the service history for a terminal.
public final class HistoryText {
  /// An event with more instances gets a heading, and only this many are listed.
  private static final int LISTED_MAX = 4;

  private HistoryText() {}

  /// @param entries the oldest first
  /// @param listsAll whether to list every instance of a large event
  public static List<String> lines(List<HistoryRow> entries, boolean listsAll) {
    Map<Long, List<HistoryRow>> events =
        entries.stream().collect(Collectors.groupingBy(HistoryRow::event));
    var printed = new HashSet<Long>();
    var lines = new ArrayList<String>();
    for (HistoryRow entry : entries) {
      List<HistoryRow> event = Objects.requireNonNull(events.get(entry.event()));
      String change = entry.change();
      String time = time(entry.timeMillis());
      if (change.equals("gap")) {
        lines.add(line(time(entry.sinceMillis()), change, "until " + time + ", " + entry.reason()));
      } else if (change.equals("request")) {
        lines.add(line(time, change, entry.reason()));
      } else if (event.size() <= LISTED_MAX) {
        lines.add(line(time, change, describe(entry)));
      } else if (printed.add(entry.event())) {
        String services = names(event, HistoryRow::service, "services");
        String nodes = names(event, HistoryRow::node, "nodes");
        lines.add(line(time, change, event.size() + " instances of " + services + " on " + nodes));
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

  private static String describe(HistoryRow entry) {
    String id = entry.id();
    var line = new StringBuilder(id.equals(entry.service()) ? id : entry.service() + "/" + id);
    line.append(" on ").append(entry.node()).append(": ");
    if (entry.count() > 1) {
      String after = entry.after().replace('_', ' ');
      String since = time(entry.sinceMillis());
      line.append("%s changes since %s, and then %s: ".formatted(entry.count(), since, after));
    }
    line.append(entry.reason()).append(entry.detail().isEmpty() ? "" : ": " + entry.detail());
    line.append(entry.newAddress().isEmpty() ? "" : " (" + entry.newAddress() + ")");
    return line + (entry.between().isEmpty() ? "" : "; briefly each time: " + entry.between());
  }

  /// Returns the distinct names, or their number if there are many.
  private static String names(
      List<HistoryRow> event, Function<HistoryRow, String> name, String plural) {
    List<String> names = event.stream().map(name).distinct().sorted().toList();
    return names.size() <= LISTED_MAX ? String.join(", ", names) : names.size() + " " + plural;
  }
}

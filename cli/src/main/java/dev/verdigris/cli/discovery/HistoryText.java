package dev.verdigris.cli.discovery;

import dev.verdigris.cli.sql.TerminalText;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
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

  /// After a summary, this reason adds nothing, and seems to contradict the cause.
  private static final String USUAL_REASON = "no check is critical";

  private HistoryText() {}

  /// @param entries the oldest first
  /// @param listsAll whether to list every instance of a large event
  public static List<String> lines(List<HistoryRow> entries, boolean listsAll) {
    Map<Long, List<HistoryRow>> events =
        entries.stream().collect(Collectors.groupingBy(HistoryRow::event));
    Map<HistoryRow, Duration> outages = outages(entries);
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
        lines.add(line(time, change, describe(entry, outages)));
      } else if (printed.add(entry.event())) {
        String services = names(event, HistoryRow::service, "services");
        String nodes = names(event, HistoryRow::node, "nodes");
        lines.add(line(time, change, event.size() + " instances of " + services + " on " + nodes));
        event.stream()
            .limit(listsAll ? event.size() : LISTED_MAX)
            .forEach(each -> lines.add(line("", "", "  " + describe(each, outages))));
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

  /// Returns how long the instance was out, for each `entered` entry whose `left` entry is known.
  private static Map<HistoryRow, Duration> outages(List<HistoryRow> entries) {
    var outages = new HashMap<HistoryRow, Duration>();
    var leftMillis = new HashMap<List<String>, Long>();
    for (HistoryRow entry : entries) {
      List<String> instance =
          List.of(entry.datacenter(), entry.node(), entry.service(), entry.id());
      switch (entry.change()) {
        case "left" -> leftMillis.put(instance, entry.timeMillis());
        case "entered" -> {
          Long start = leftMillis.remove(instance);
          if (start != null) {
            outages.put(entry, Duration.ofMillis(entry.timeMillis() - start));
          }
        }
        // An instance may have entered and left again during a summary or a gap.
        case "flapped" -> leftMillis.remove(instance);
        case "gap" -> leftMillis.clear();
        default -> {}
      }
    }
    return outages;
  }

  private static String describe(HistoryRow entry, Map<HistoryRow, Duration> outages) {
    String id = entry.id();
    var line = new StringBuilder(id.equals(entry.service()) ? id : entry.service() + "/" + id);
    line.append(" on ").append(entry.node()).append(": ");
    String reason = entry.reason() + (entry.detail().isEmpty() ? "" : ": " + entry.detail());
    line.append(entry.count() > 1 ? summary(entry, reason) : reason);
    line.append(entry.newAddress().isEmpty() ? "" : " (" + entry.newAddress() + ")");
    Duration outage = outages.getOrDefault(entry, Duration.ZERO);
    return line + (outage.toSeconds() < 1 ? "" : "; was out for " + duration(outage));
  }

  /// An interruption can be a mere warning, and have several changes, so this does not count outages.
  private static String summary(HistoryRow entry, String reason) {
    String since = time(entry.sinceMillis());
    String after = entry.after().replace('_', ' ');
    if (entry.between().isEmpty()) {
      return "%s changes since %s, and then %s: %s".formatted(entry.count(), since, after, reason);
    }
    String end = reason.equals(USUAL_REASON) ? after : after + ": " + reason;
    return "%s changes in brief interruptions since %s; last cause: %s; afterwards %s"
        .formatted(entry.count(), since, entry.between(), end);
  }

  private static String duration(Duration length) {
    if (length.toHours() > 0) {
      return length.toHours() + " h " + length.toMinutesPart() + " min";
    }
    return (length.toMinutes() > 0 ? length.toMinutes() + " min " : "")
        + length.toSecondsPart()
        + " s";
  }

  /// Returns the distinct names, or their number if there are many.
  private static String names(
      List<HistoryRow> event, Function<HistoryRow, String> name, String plural) {
    List<String> names = event.stream().map(name).distinct().sorted().toList();
    return names.size() <= LISTED_MAX ? String.join(", ", names) : names.size() + " " + plural;
  }
}

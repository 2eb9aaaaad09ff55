package dev.verdigris.cli.discovery;

import dev.verdigris.discovery.historyservice.HistoryReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// An entry of the service history, as a node reports it. A gap has only its times and its reason.
///
/// @param timeMillis the Unix time of the last change, or of the end of a gap
/// @param sinceMillis the Unix time of the first change, or of the start of a gap
/// @param event equal for the changes that have a similar cause and time
/// @param count the number of changes, which is above 1 if the instance has flapped
/// @param after the instance's state after the last change
/// @param between the cause of the last interruption of that state, if the instance has flapped;
///     empty in a summary of release 0.6.0
/// @param newAddress empty unless the instance has just appeared
public record HistoryRow(
    long timeMillis,
    long sinceMillis,
    long event,
    long count,
    String change,
    String service,
    String id,
    String node,
    String datacenter,
    String after,
    String reason,
    String detail,
    String between,
    String newAddress) {
  /// Merges two lists by time. Each keeps its order, even if the node's clock was set back.
  static List<HistoryRow> merge(List<HistoryRow> entries, List<HistoryRow> requests) {
    var merged = new ArrayList<HistoryRow>();
    int next = 0;
    for (HistoryRow entry : entries) {
      while (next < requests.size() && requests.get(next).timeMillis < entry.timeMillis) {
        merged.add(requests.get(next++));
      }
      merged.add(entry);
    }
    merged.addAll(requests.subList(next, requests.size()));
    return merged;
  }

  /// Reads a client's request, which has only its time and a description as its reason.
  static HistoryRow ofRequest(HistoryReply.Request request) {
    long time = request.timeMillis();
    return new HistoryRow(
        time, time, 0, 1, "request", "", "", "", "", "", request.description(), "", "", "");
  }

  public static HistoryRow of(HistoryReply.Entry entry) {
    return switch (entry) {
      case HistoryReply.Gap(var until, var since, var reason) ->
          new HistoryRow(until, since, 0, 0, "gap", "", "", "", "", "", reason, "", "", "");
      case HistoryReply.Change change ->
          new HistoryRow(
              change.timeMillis(),
              change.sinceMillis(),
              change.event(),
              change.count(),
              change.change(),
              change.service(),
              change.id(),
              change.node(),
              change.datacenter(),
              change.after(),
              change.reason(),
              change.detail(),
              Objects.requireNonNullElse(change.between(), ""),
              change.before().equals("absent") ? change.address() : "");
    };
  }
}

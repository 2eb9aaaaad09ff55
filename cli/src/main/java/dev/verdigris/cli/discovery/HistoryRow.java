package dev.verdigris.cli.discovery;

import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

/// An entry of the service history, as a node reports it. A gap has only its times and its reason.
///
/// @param timeMillis the Unix time of the last change, or of the end of a gap
/// @param sinceMillis the Unix time of the first change, or of the start of a gap
/// @param event equal for the changes that have a similar cause and time
/// @param count the number of changes, which is above 1 if the instance has flapped
/// @param after the instance's state after the last change
/// @param between what has interrupted that state, if the instance has flapped
public record HistoryRow(
    long timeMillis,
    long sinceMillis,
    long event,
    long count,
    String change,
    String service,
    String id,
    String node,
    String after,
    String reason,
    String detail,
    String between) {
  public static HistoryRow fromJson(Object json) {
    return new HistoryRow(
        number(json, "time"),
        number(json, "since"),
        number(json, "event"),
        number(json, "count"),
        text(json, "change"),
        text(json, "service"),
        text(json, "id"),
        text(json, "node"),
        text(json, "after"),
        text(json, "reason"),
        text(json, "detail"),
        text(json, "between"));
  }
}

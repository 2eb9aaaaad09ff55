package dev.verdigris.discovery.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// An entry of the history. Times are Unix times by this node's clock.
public sealed interface HistoryEntry {
  Map<String, Object> toJson();

  /// One change of an instance, or the summary of several if it flaps.
  ///
  /// @param event equal for the changes that have a similar cause and time
  /// @param sinceMillis the time of the first change
  /// @param last the last change, with the state before the first
  /// @param between the causes of each interruption in a summary; empty if release 0.6.0 wrote it
  record Changes(long event, long sinceMillis, long count, InstanceChange last, List<Cause> between)
      implements HistoryEntry {
    @Override
    public Map<String, Object> toJson() {
      var json =
          common(last.atMillis(), sinceMillis, count > 1 ? "flapped" : last.label(), last.reason());
      json.put("detail", last.detail());
      json.put("service", last.subject().service());
      json.put("id", last.subject().id());
      json.put("node", last.subject().node());
      json.put("datacenter", last.subject().datacenter());
      json.put("address", last.address());
      json.put("before", last.before().label());
      json.put("after", last.after().label());
      json.put("evidence", last.evidence());
      json.put("modified", RegistrationDifference.begins(last.reason()));
      json.put("count", count);
      json.put(
          "between", between.stream().map(Cause::describe).collect(Collectors.joining("; then ")));
      json.put("event", event);
      return json;
    }
  }

  /// A period whose changes are missing.
  record Gap(long sinceMillis, long untilMillis, String reason) implements HistoryEntry {
    @Override
    public Map<String, Object> toJson() {
      return common(untilMillis, sinceMillis, "gap", reason);
    }
  }

  private static Map<String, Object> common(
      long atMillis, long sinceMillis, String change, String reason) {
    var json = new LinkedHashMap<String, Object>();
    json.put("time", atMillis);
    json.put("since", sinceMillis);
    json.put("change", change);
    json.put("reason", reason);
    return json;
  }
}

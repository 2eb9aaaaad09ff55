package dev.verdigris.discovery.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The result of a [HistoryQuery].
///
/// @param entries the newest first
/// @param beginsMillis the Unix time before which nothing is kept
/// @param next the cursor for older entries, or 0 if there are none
public record HistoryPage(List<HistoryEntry> entries, long beginsMillis, long next) {
  /// @param nowMillis the node's time, which may differ from the client's
  public Map<String, Object> toJson(long nowMillis) {
    var json = new LinkedHashMap<String, Object>();
    json.put("begins", beginsMillis);
    json.put("now", nowMillis);
    json.put("next", next);
    json.put("entries", entries.stream().map(HistoryEntry::toJson).toList());
    return json;
  }
}

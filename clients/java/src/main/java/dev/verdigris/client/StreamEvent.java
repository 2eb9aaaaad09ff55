package dev.verdigris.client;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One event in the response to a query, a subscription or a request for table updates.
///
/// The subscribers of a shared stream get the same instance, so `values` and `key` are parsed JSON, which
/// each subscriber converts.
sealed interface StreamEvent {
  /// Replaces an ID that is missing.
  long UNKNOWN = -1;

  record Columns(List<String> names) implements StreamEvent {}

  /// @param sortKey empty if the result is not ordered
  record Row(long rowId, @Nullable Object values, String sortKey) implements StreamEvent {}

  /// @param seconds the duration of the query
  record EndOfQuery(long changeId, double seconds) implements StreamEvent {}

  record EndOfBatch() implements StreamEvent {}

  record Change(String kind, long rowId, @Nullable Object values, long changeId, String sortKey)
      implements StreamEvent {}

  /// Reports that a row of a table has changed.
  record Notification(boolean isDeletion, @Nullable Object key) implements StreamEvent {}

  /// @param error in the form that [ClientException#decode] reads
  record Failure(@Nullable Object error) implements StreamEvent {}

  /// An event of a type that a newer node has added.
  record Unknown() implements StreamEvent {}

  static StreamEvent fromJson(@Nullable Object json) {
    if (Json.field(json, "columns") instanceof List<?> names) {
      return new Columns(names.stream().map(String::valueOf).toList());
    } else if (Json.field(json, "row") instanceof List<?> row) {
      return new Row(id(row.get(0)), row.get(1), sortKey(row, 2));
    } else if (Json.field(json, "eoq") instanceof Map<?, ?> end) {
      return new EndOfQuery(
          id(end.get("change_id")),
          end.get("time") instanceof Number seconds ? seconds.doubleValue() : 0);
    } else if (Json.has(json, "eob")) {
      return new EndOfBatch();
    } else if (Json.field(json, "change") instanceof List<?> change && change.size() >= 4) {
      return new Change(
          String.valueOf(change.get(0)),
          id(change.get(1)),
          change.get(2),
          id(change.get(3)),
          sortKey(change, 4));
    } else if (Json.field(json, "notify") instanceof List<?> change && change.size() == 2) {
      return new Notification("delete".equals(change.get(0)), change.get(1));
    }
    return Json.has(json, "error") ? new Failure(Json.field(json, "error")) : new Unknown();
  }

  private static long id(@Nullable Object json) {
    return json instanceof Long number ? number : UNKNOWN;
  }

  private static String sortKey(List<?> event, int index) {
    return event.size() > index ? String.valueOf(event.get(index)) : "";
  }
}

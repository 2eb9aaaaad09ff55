package dev.verdigris.admin;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An admin request in the group `Statements`.
public sealed interface StatementsRequest extends AdminRequest {
  /// Request `{"Statements":"List"}`: An array of
  /// `{id, state, source, user, client, elapsed_ms, running_ms, memory_bytes, sql}`, oldest first.
  /// `state` is `waiting`, `reading` or `writing`. `running_ms` is the time on the current
  /// connection.
  record ListAll() implements StatementsRequest {}

  /// Request `{"Statements":{"Cancel":7}}`: `{canceled}`, which is false if no statement has that
  /// ID.
  record Cancel(long id) implements StatementsRequest {}

  @Override
  default Object toJson() {
    return switch (this) {
      case ListAll _ -> Map.of("Statements", "List");
      case Cancel(long id) -> Map.of("Statements", Map.of("Cancel", id));
    };
  }

  /// Returns the request that `json` encodes, or null if it encodes another.
  static @Nullable StatementsRequest fromJson(Object json) {
    if ("List".equals(JsonFields.at(json, "Statements"))) {
      return new ListAll();
    }
    return JsonFields.at(json, "Statements", "Cancel") instanceof Long id ? new Cancel(id) : null;
  }
}

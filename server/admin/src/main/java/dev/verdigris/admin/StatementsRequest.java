package dev.verdigris.admin;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An admin request in the group `Statements`.
public sealed interface StatementsRequest extends AdminRequest {
  /// Lists the client statements that are running or waiting.
  record ListAll() implements StatementsRequest {}

  /// Stops one statement. The reply reports whether it still existed.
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

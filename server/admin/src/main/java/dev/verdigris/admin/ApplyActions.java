package dev.verdigris.admin;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Request `{"ApplyActions":{"table":T,"dry_run":false}}`:
/// [Applies pending actions](schema.md#apply-pending-actions), of all tables if
/// `table` is null or absent. Returns a list of `{table, columns, action, pending, applied}`, one
/// for each constraint.
///
/// See [Count].
///
/// @param table the only table whose conflicts count, or null for all
public record ApplyActions(@Nullable String table, boolean isDryRun) implements AdminCommand {
  private static final String NAME = "ApplyActions";

  @Override
  public Object toJson() {
    return Map.of(NAME, FieldWriter.object(this::writeArguments));
  }

  private void writeArguments(FieldWriter json) {
    json.put("table", table);
    json.put("dry_run", isDryRun);
  }

  static @Nullable ApplyActions parse(Object json) {
    Object table = JsonFields.at(json, NAME, "table");
    return JsonFields.at(json, NAME, "dry_run") instanceof Boolean isDryRun
            && (table == null || table instanceof String)
        ? new ApplyActions((String) table, isDryRun)
        : null;
  }

  /// The rows of one constraint that were waiting for its action, and how many of them it has changed.
  public record Count(String table, String columns, String action, long pending, long applied)
      implements AdminReply {
    @Override
    public void writeTo(FieldWriter json) {
      json.put("table", table);
      json.put("columns", columns);
      json.put("action", action);
      json.put("pending", pending);
      json.put("applied", applied);
    }

    public static Count fromJson(@Nullable Object json) {
      if (JsonFields.at(json, "table") instanceof String table
          && JsonFields.at(json, "columns") instanceof String columns
          && JsonFields.at(json, "action") instanceof String action
          && JsonFields.at(json, "pending") instanceof Long pending
          && JsonFields.at(json, "applied") instanceof Long applied) {
        return new Count(table, columns, action, pending, applied);
      }
      throw new IllegalArgumentException("unexpected reply from the node: " + json);
    }
  }
}

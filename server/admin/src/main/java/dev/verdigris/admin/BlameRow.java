package dev.verdigris.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Request `{"Blame":{"table":T,"key":["…"]}}`:
/// [The writers of a row](../operations/recovery.md#find-out-who-wrote-a-row):
/// `{table, key, causal_length, deleted_by, cells, notes}`. A cell is
/// `{column, value, column_version, written_by}`, and a writer is null or
/// `{actor_id, local, address, version, time}`. A blob is `{hex}`. `notes` has sentences that
/// explain the row's conflicts.
///
/// See [BlameReply].
///
/// @param key one value for each column of the primary key
public record BlameRow(String table, List<String> key) implements AdminCommand {
  private static final String NAME = "Blame";

  public BlameRow {
    key = List.copyOf(key);
  }

  @Override
  public Object toJson() {
    return Map.of(NAME, FieldWriter.object(this::writeArguments));
  }

  private void writeArguments(FieldWriter json) {
    json.put("key", key);
    json.put("table", table);
  }

  static @Nullable BlameRow parse(Object json) {
    Object arguments = JsonFields.at(json, NAME);
    return JsonFields.at(arguments, "table") instanceof String table
        ? new BlameRow(table, JsonFields.texts(arguments, "key"))
        : null;
  }
}

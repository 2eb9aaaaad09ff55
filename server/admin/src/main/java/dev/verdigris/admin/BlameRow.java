package dev.verdigris.admin;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Asks which node wrote each cell of a row; replies with a [BlameReply].
///
/// @param key one value for each column of the primary key
public record BlameRow(String table, List<String> key) implements AdminCommand {
  private static final String NAME = "Blame";

  public BlameRow {
    key = List.copyOf(key);
  }

  @Override
  public Object toJson() {
    return Map.of(NAME, new TreeMap<String, Object>(Map.of("table", table, "key", key)));
  }

  static @Nullable BlameRow parse(Object json) {
    Object arguments = JsonFields.at(json, NAME);
    return JsonFields.at(arguments, "table") instanceof String table
        ? new BlameRow(table, JsonFields.texts(arguments, "key"))
        : null;
  }
}

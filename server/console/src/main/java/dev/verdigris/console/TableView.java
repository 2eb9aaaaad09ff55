package dev.verdigris.console;

import dev.verdigris.admin.AdminReply;
import dev.verdigris.admin.FieldWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A table or view.
///
/// @param statements those that define it and its indexes
record TableView(String name, String kind, List<Column> columns, List<String> statements)
    implements AdminReply {
  /// @param keyPosition starts at 1; 0 if the column is not in the primary key
  record Column(
      @Nullable String name,
      @Nullable String type,
      boolean isNotNull,
      @Nullable String defaultValue,
      long keyPosition)
      implements AdminReply {
    @Override
    public void writeTo(FieldWriter json) {
      json.put("name", name);
      json.put("type", type);
      json.put("not_null", isNotNull);
      json.put("default", defaultValue);
      json.put("key_position", keyPosition);
    }
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("name", name);
    json.put("kind", kind);
    json.put("columns", columns);
    json.put("statements", statements);
  }
}

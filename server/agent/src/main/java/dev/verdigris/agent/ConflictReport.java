package dev.verdigris.agent;

import dev.verdigris.admin.AdminHandler.Replies;
import dev.verdigris.crr.types.DiscardedWrite;
import dev.verdigris.crr.types.ListedConflict;
import dev.verdigris.model.SqlValue;
import dev.verdigris.store.SchemaAdministration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Builds the reply to the `Conflicts` admin command. The manual's page on the admin socket
/// describes the format.
final class ConflictReport {
  /// The maximum number of conflicts in one reply, and separately of discarded writes.
  private static final int SHOWN_MAX = 1_000;

  private static final int VALUE_LENGTH_MAX = 256;

  private ConflictReport() {}

  static void reply(SchemaAdministration store, Replies replies) throws IOException {
    List<ListedConflict> shown = store.conflicts(SHOWN_MAX);
    long total = store.conflictCount();
    if (total > shown.size()) {
      replies.log(
          "showing the first "
              + shown.size()
              + " of "
              + total
              + " conflicts; run SELECT * FROM verdigris_conflicts to see all of them");
    }
    List<DiscardedWrite> discarded = store.discardedWrites(SHOWN_MAX, VALUE_LENGTH_MAX);
    if (discarded.size() == SHOWN_MAX) {
      replies.log(
          "showing the newest "
              + SHOWN_MAX
              + " discarded writes; run SELECT * FROM verdigris_discarded_writes to see all of"
              + " them");
    }
    replies.json(
        Stream.concat(
                shown.stream().map(ConflictReport::json),
                discarded.stream().map(ConflictReport::json))
            .toList());
  }

  private static Map<String, @Nullable Object> json(DiscardedWrite write) {
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("kind", "discarded");
    json.put("id", write.id());
    json.put("table_name", write.table());
    json.put("key", json(write.key()));
    json.put("columns", Objects.requireNonNullElse(write.column(), ""));
    json.put("value", json(write.lost().value()));
    json.put("since", write.lost().time());
    json.put("actor", write.lost().actor());
    json.put("cause", write.cause());
    json.put("winner_value", json(write.winner().value()));
    json.put("winner_written_at", write.winner().time());
    json.put("winner_actor", write.winner().actor());
    return json;
  }

  private static Map<String, @Nullable Object> json(ListedConflict conflict) {
    var json = new LinkedHashMap<String, @Nullable Object>();
    json.put("kind", conflict.kind());
    json.put("table_name", conflict.table());
    json.put("key", json(conflict.key()));
    json.put("columns", conflict.columns());
    json.put("value", json(conflict.value()));
    json.put("other_table", conflict.otherTable());
    json.put("other_key", json(conflict.otherKey()));
    json.put("since", conflict.since());
    return json;
  }

  private static @Nullable Object json(SqlValue value) {
    return switch (value) {
      case SqlValue.Null _ -> null;
      case SqlValue.Int(var number) -> number;
      case SqlValue.Real(var number) -> number;
      case SqlValue.Text(var utf8) -> new String(utf8, StandardCharsets.UTF_8);
      case SqlValue.Blob(var bytes) -> "x'" + HexFormat.of().formatHex(bytes) + "'";
    };
  }
}

package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.real;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;
import static dev.verdigris.admin.JsonFields.texts;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to [AdminCommand.DescribeLiveQuery].
///
/// @param reason why the query is not evaluated incrementally; null if it is
public record LiveQueryDetailReply(
    long subscribers,
    String hash,
    String id,
    long lastChangeId,
    double costMillisPerSecond,
    String sql,
    long pauseMillis,
    @Nullable String reason,
    long rows,
    String strategy,
    List<String> tables)
    implements AdminReply {
  public static LiveQueryDetailReply fromJson(@Nullable Object json) {
    return new LiveQueryDetailReply(
        number(json, "followers"),
        text(json, "hash"),
        text(json, "id"),
        number(json, "last_change_id"),
        real(json, "ms_per_sec_cost"),
        text(json, "original_query"),
        number(json, "pause_ms"),
        textOrNull(json, "reason"),
        number(json, "rows"),
        text(json, "strategy"),
        texts(json, "tables"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("followers", subscribers);
    json.put("hash", hash);
    json.put("id", id);
    json.put("last_change_id", lastChangeId);
    json.put("ms_per_sec_cost", costMillisPerSecond);
    json.put("original_query", sql);
    json.put("pause_ms", pauseMillis);
    json.put("reason", reason);
    json.put("rows", rows);
    json.put("strategy", strategy);
    json.put("tables", tables);
  }
}

package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.real;
import static dev.verdigris.admin.JsonFields.text;

import org.jspecify.annotations.Nullable;

/// One query in the reply to [BasicCommand#LIST_LIVE_QUERIES].
public record LiveQueryReply(
    long subscribers,
    String hash,
    String id,
    double costMillisPerSecond,
    long rows,
    String sql,
    String strategy)
    implements AdminReply {
  public static LiveQueryReply fromJson(@Nullable Object json) {
    return new LiveQueryReply(
        number(json, "followers"),
        text(json, "hash"),
        text(json, "id"),
        real(json, "ms_per_sec_cost"),
        number(json, "rows"),
        text(json, "sql"),
        text(json, "strategy"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("followers", subscribers);
    json.put("hash", hash);
    json.put("id", id);
    json.put("ms_per_sec_cost", costMillisPerSecond);
    json.put("rows", rows);
    json.put("sql", sql);
    json.put("strategy", strategy);
  }
}

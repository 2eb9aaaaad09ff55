package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;

import org.jspecify.annotations.Nullable;

/// The recent writes of one host to one table, as far as they have reached this node.
///
/// @param name null if the host's name is unknown
/// @param user the client of this node that has written the most rows; null if that is unknown
public record WriterReply(
    String actorId,
    @Nullable String name,
    boolean isLocal,
    String table,
    @Nullable String user,
    long rowsPerSecond,
    long bytesPerSecond)
    implements AdminReply {
  public static WriterReply fromJson(@Nullable Object json) {
    return new WriterReply(
        text(json, "actor_id"),
        textOrNull(json, "name"),
        flag(json, "local"),
        text(json, "table"),
        textOrNull(json, "user"),
        number(json, "rows_per_second"),
        number(json, "bytes_per_second"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("actor_id", actorId);
    json.putIfPresent("name", name);
    json.put("local", isLocal);
    json.put("table", table);
    json.putIfPresent("user", user);
    json.put("rows_per_second", rowsPerSecond);
    json.put("bytes_per_second", bytesPerSecond);
  }
}

package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import org.jspecify.annotations.Nullable;

/// An interim reply to [VerifyClusterRequest].
public record VerifyProgress(
    String table, long tablesDone, long tables, long rows, long peersDone, long peers)
    implements AdminReply {
  /// Returns null if the reply is the final [VerifyReply].
  public static @Nullable VerifyProgress fromJson(@Nullable Object reply) {
    Object json = at(reply, "progress");
    return json == null
        ? null
        : new VerifyProgress(
            text(json, "table"),
            number(json, "tables_done"),
            number(json, "tables"),
            number(json, "rows"),
            number(json, "peers_done"),
            number(json, "peers"));
  }

  @Override
  public void writeTo(FieldWriter json) {
    AdminReply progress = this::writeProgress;
    json.put("progress", progress);
  }

  private void writeProgress(FieldWriter json) {
    json.put("table", table);
    json.put("tables_done", tablesDone);
    json.put("tables", tables);
    json.put("rows", rows);
    json.put("peers_done", peersDone);
    json.put("peers", peers);
  }
}

package dev.verdigris.admin;

import org.jspecify.annotations.Nullable;

/// The reply to [BasicCommand#DIGEST].
///
/// @param rows a hash of all replicated rows; equal on nodes that have the same data
/// @param clocks a hash of the CRDT metadata; equal on nodes that will resolve later merges alike
public record DigestReply(long rowCount, String rows, String clocks) implements AdminReply {
  @Override
  public void writeTo(FieldWriter json) {
    json.put("row_count", rowCount);
    json.put("rows", rows);
    json.put("clocks", clocks);
  }

  public static DigestReply fromJson(@Nullable Object json) {
    return new DigestReply(
        JsonFields.number(json, "row_count"),
        JsonFields.text(json, "rows"),
        JsonFields.text(json, "clocks"));
  }
}

package dev.verdigris.admin;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The reply to [BlameRow]. Values are JSON scalars, and a blob is `{"hex": "…"}`.
///
/// @param deletion null if the row exists
/// @param notes sentences that explain the row's conflicts
public record BlameReply(
    String table,
    List<@Nullable Object> key,
    long causalLength,
    @Nullable Write deletion,
    List<Cell> cells,
    List<String> notes)
    implements AdminReply {
  /// One column of the row.
  ///
  /// @param write null if no node has written the cell
  public record Cell(
      String column, @Nullable Object value, long columnVersion, @Nullable Write write)
      implements AdminReply {
    @Override
    public void writeTo(FieldWriter json) {
      json.put("column", column);
      json.put("value", value);
      json.put("column_version", columnVersion);
      json.put("written_by", write);
    }
  }

  /// One transaction.
  ///
  /// @param address null if the actor is not a known member
  /// @param name the node's name; null if it is unknown
  /// @param time in RFC 3339 format, or null if it is no longer known
  public record Write(
      String actor,
      boolean isLocal,
      @Nullable String address,
      @Nullable String name,
      long version,
      @Nullable String time)
      implements AdminReply {
    @Override
    public void writeTo(FieldWriter json) {
      json.put("actor_id", actor);
      json.put("local", isLocal);
      json.put("address", address);
      json.putIfPresent("name", name);
      json.put("version", version);
      json.put("time", time);
    }
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("table", table);
    json.put("key", key);
    json.put("causal_length", causalLength);
    json.put("deleted_by", deletion);
    json.put("cells", cells);
    json.put("notes", notes);
  }

  public static BlameReply fromJson(@Nullable Object json) {
    var cells = new ArrayList<Cell>();
    for (Object cell : list(json, "cells")) {
      cells.add(
          new Cell(
              JsonFields.text(cell, "column"),
              JsonFields.at(cell, "value"),
              JsonFields.number(cell, "column_version"),
              write(JsonFields.at(cell, "written_by"))));
    }
    return new BlameReply(
        JsonFields.text(json, "table"),
        list(json, "key"),
        JsonFields.number(json, "causal_length"),
        write(JsonFields.at(json, "deleted_by")),
        cells,
        JsonFields.texts(json, "notes"));
  }

  private static List<@Nullable Object> list(@Nullable Object json, String key) {
    return JsonFields.at(json, key) instanceof List<?> list
        ? new ArrayList<>(list)
        : new ArrayList<>();
  }

  private static @Nullable Write write(@Nullable Object json) {
    return json == null
        ? null
        : new Write(
            JsonFields.text(json, "actor_id"),
            JsonFields.at(json, "local") instanceof Boolean isLocal && isLocal,
            JsonFields.at(json, "address") instanceof String address ? address : null,
            JsonFields.at(json, "name") instanceof String name ? name : null,
            JsonFields.number(json, "version"),
            JsonFields.at(json, "time") instanceof String time ? time : null);
  }
}

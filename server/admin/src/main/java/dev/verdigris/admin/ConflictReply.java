package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.text;

import org.jspecify.annotations.Nullable;

/// One row in the reply to [BasicCommand#CONFLICTS]. Keys and values are JSON scalars.
public sealed interface ConflictReply extends AdminReply {
  String kind();

  String table();

  @Nullable Object key();

  String columns();

  @Nullable Object value();

  String since();

  static ConflictReply fromJson(@Nullable Object json) {
    return text(json, "kind").equals(Discarded.KIND)
        ? Discarded.fromJson(json)
        : Violation.fromJson(json);
  }

  /// A row that violates a constraint.
  record Violation(
      String kind,
      String table,
      @Nullable Object key,
      String columns,
      @Nullable Object value,
      String otherTable,
      @Nullable Object otherKey,
      String since)
      implements ConflictReply {
    public static Violation fromJson(@Nullable Object json) {
      return new Violation(
          text(json, "kind"),
          text(json, "table_name"),
          at(json, "key"),
          text(json, "columns"),
          at(json, "value"),
          text(json, "other_table"),
          at(json, "other_key"),
          text(json, "since"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("kind", kind);
      json.put("table_name", table);
      json.put("key", key);
      json.put("columns", columns);
      json.put("value", value);
      json.put("other_table", otherTable);
      json.put("other_key", otherKey);
      json.put("since", since);
    }
  }

  /// A write that has lost to a concurrent one.
  record Discarded(
      long id,
      String table,
      @Nullable Object key,
      String columns,
      @Nullable Object value,
      String since,
      String actor,
      String cause,
      @Nullable Object winnerValue,
      String winnerWrittenAt,
      String winnerActor)
      implements ConflictReply {
    private static final String KIND = "discarded";

    @Override
    public String kind() {
      return KIND;
    }

    public static Discarded fromJson(@Nullable Object json) {
      return new Discarded(
          number(json, "id"),
          text(json, "table_name"),
          at(json, "key"),
          text(json, "columns"),
          at(json, "value"),
          text(json, "since"),
          text(json, "actor"),
          text(json, "cause"),
          at(json, "winner_value"),
          text(json, "winner_written_at"),
          text(json, "winner_actor"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("kind", KIND);
      json.put("id", id);
      json.put("table_name", table);
      json.put("key", key);
      json.put("columns", columns);
      json.put("value", value);
      json.put("since", since);
      json.put("actor", actor);
      json.put("cause", cause);
      json.put("winner_value", winnerValue);
      json.put("winner_written_at", winnerWrittenAt);
      json.put("winner_actor", winnerActor);
    }
  }
}

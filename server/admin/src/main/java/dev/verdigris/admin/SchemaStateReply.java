package dev.verdigris.admin;

import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.intOrNull;
import static dev.verdigris.admin.JsonFields.list;
import static dev.verdigris.admin.JsonFields.map;
import static dev.verdigris.admin.JsonFields.number;
import static dev.verdigris.admin.JsonFields.objectOrNull;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.textOrNull;
import static dev.verdigris.admin.JsonFields.texts;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The reply to [BasicCommand#SCHEMA_STATE].
///
/// @param origins where each table is defined; null for one that is no longer defined
/// @param parked the number of parked versions by reason
public record SchemaStateReply(
    List<String> paths,
    String ddl,
    @Nullable Rejection rejection,
    List<String> tables,
    Map<String, @Nullable String> origins,
    Map<String, String> unlikeCluster,
    List<String> overruled,
    List<Absent> absent,
    List<Altered> altered,
    Map<String, Long> parked)
    implements AdminReply {
  public static SchemaStateReply fromJson(@Nullable Object json) {
    return new SchemaStateReply(
        texts(json, "paths"),
        text(json, "ddl"),
        objectOrNull(json, "refused", Rejection::fromJson),
        texts(json, "tables"),
        JsonFields.<@Nullable String>map(json, "origins", JsonFields::textOrNull),
        map(json, "unlike_cluster", JsonFields::text),
        texts(json, "overruled"),
        list(json, "absent", Absent::fromJson),
        list(json, "altered", Altered::fromJson),
        map(json, "parked", JsonFields::number));
  }

  @Override
  public void writeTo(FieldWriter json) {
    json.put("paths", paths);
    json.put("ddl", ddl);
    json.put("refused", rejection);
    json.put("tables", tables);
    json.put("origins", origins);
    json.put("unlike_cluster", unlikeCluster);
    json.put("overruled", overruled);
    json.put("absent", absent);
    json.put("altered", altered);
    json.put("parked", parked);
  }

  /// Why the schema files were last rejected.
  public record Rejection(
      String code,
      @Nullable String file,
      @Nullable Integer line,
      @Nullable String statement,
      String problem)
      implements AdminReply {
    public static Rejection fromJson(@Nullable Object json) {
      return new Rejection(
          text(json, "code"),
          textOrNull(json, "file"),
          intOrNull(json, "line"),
          textOrNull(json, "statement"),
          text(json, "problem"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("code", code);
      json.put("file", file);
      json.put("line", line);
      json.put("statement", statement);
      json.put("problem", problem);
    }
  }

  /// Stored data that the schema lacks.
  public record Absent(
      String table,
      long keyColumns,
      boolean isWholeTable,
      List<String> columns,
      long rows,
      long cells)
      implements AdminReply {
    public static Absent fromJson(@Nullable Object json) {
      return new Absent(
          text(json, "table"),
          number(json, "key_columns"),
          flag(json, "whole_table"),
          texts(json, "columns"),
          number(json, "rows"),
          number(json, "cells"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("table", table);
      json.put("key_columns", keyColumns);
      json.put("whole_table", isWholeTable);
      json.put("columns", columns);
      json.put("rows", rows);
      json.put("cells", cells);
    }
  }

  /// A column that shows other values than were written.
  public record Altered(String table, String column, long cells) implements AdminReply {
    public static Altered fromJson(@Nullable Object json) {
      return new Altered(text(json, "table"), text(json, "column"), number(json, "cells"));
    }

    @Override
    public void writeTo(FieldWriter json) {
      json.put("table", table);
      json.put("column", column);
      json.put("cells", cells);
    }
  }
}

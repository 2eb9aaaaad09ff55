package dev.verdigris.schema;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.parser.Sql;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What an `INSERT … SELECT` copies from one replicated table to another.
///
/// @param source the ID of the table that it reads
/// @param target the ID of the table that it writes
/// @param copied the source column of each target column that receives one unchanged
/// @param computed the target columns that receive an expression over columns
public record TableCopy(int source, int target, Map<String, String> copied, List<String> computed) {
  private static final Pattern SELECT = Pattern.compile("\\bSELECT\\b", Pattern.CASE_INSENSITIVE);

  public TableCopy {
    copied = Collections.unmodifiableMap(new LinkedHashMap<>(copied));
    computed = List.copyOf(computed);
  }

  /// Returns null if the statement is no such copy, or its columns cannot be traced.
  public static @Nullable TableCopy read(Engine engine, String sql) {
    try {
      return SELECT.matcher(sql).find() && Sql.parse(sql) instanceof Insert insert
          ? read(engine, insert)
          : null;
    } catch (MalformedSqlException _) {
      return null; // let SQLite report the error
    }
  }

  private static @Nullable TableCopy read(Engine engine, Insert insert) {
    Select rows = insert.rows();
    if (rows == null
        || insert.with() != null
        || rows.with() != null
        || !rows.arms().isEmpty()
        || !(rows.core() instanceof Select.Plain select)
        || select.from() == null
        || !(select.from().first() instanceof Source.Table from)) {
      return null;
    }
    ReplicatedTable source = find(engine, from.name());
    ReplicatedTable target = find(engine, insert.table().name());
    if (source == null || target == null || source.id() == target.id()) {
      return null;
    }
    Name alias = from.alias() == null ? from.name() : from.alias();
    List<String> sourceColumns = columns(engine, "pragma_table_xinfo", source);
    List<String> targetColumns = columns(engine, "pragma_table_info", target);
    List<Name> written =
        insert.columns().isEmpty()
            ? targetColumns.stream().map(Name::of).toList()
            : insert.columns();
    List<Expression> values = expand(select.columns(), alias, sourceColumns);
    if (values.size() != written.size()) {
      return null;
    }
    var copied = new LinkedHashMap<String, String>();
    var computed = new ArrayList<String>();
    for (int i = 0; i < values.size(); i++) {
      String to = spelling(written.get(i), targetColumns);
      String plain =
          values.get(i) instanceof Expression.Column column
                  && (column.table() == null || alias.is(column.table()))
              ? spelling(column.name(), sourceColumns)
              : null;
      if (to != null && plain != null) {
        copied.put(to, plain);
      } else if (to != null && readsColumn(values.get(i))) {
        computed.add(to);
      }
    }
    return new TableCopy(source.id(), target.id(), copied, computed);
  }

  /// Replaces `*` with the source's columns. If it also stands for those of a joined table, the
  /// result has too few values.
  private static List<Expression> expand(
      List<ResultColumn> results, Name alias, List<String> sourceColumns) {
    var values = new ArrayList<Expression>();
    for (ResultColumn result : results) {
      if (result instanceof ResultColumn.Single single) {
        values.add(single.expression());
      } else if (!(result instanceof ResultColumn.AllOf all) || alias.is(all.table())) {
        sourceColumns.forEach(name -> values.add(new Expression.Column(null, null, Name.of(name))));
      }
    }
    return values;
  }

  private static boolean readsColumn(Expression value) {
    var columns = new ArrayList<Expression.Column>();
    value.walk(node -> {
      if (node instanceof Expression.Column column) {
        columns.add(column);
      }
      return true;
    });
    return !columns.isEmpty();
  }

  private static @Nullable ReplicatedTable find(Engine engine, Name name) {
    return engine.tables().present().stream()
        .filter(table -> name.is(table.name()))
        .findFirst()
        .orElse(null);
  }

  private static List<String> columns(Engine engine, String pragma, ReplicatedTable table) {
    return engine.sql().query("SELECT name FROM " + pragma + "(?1)", table.name()).texts();
  }

  private static @Nullable String spelling(Name name, List<String> columns) {
    return columns.stream().filter(name::is).findFirst().orElse(null);
  }
}

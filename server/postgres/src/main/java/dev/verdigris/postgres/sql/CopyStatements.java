package dev.verdigris.postgres.sql;

import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.CopyIn;
import dev.verdigris.postgres.sql.command.PostgresCommand.CopyOut;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.pipeline.Pipeline;
import dev.verdigris.postgres.sql.schema.SearchPaths;
import dev.verdigris.postgres.sql.translator.TranslationContext;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Expression.Column;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.parser.PostgresScript;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// Parses `COPY`.
///
/// Sources: postgresql.org/docs/current/sql-copy.html.
final class CopyStatements {
  private final PostgresScript script;
  private final TranslationContext context;

  CopyStatements(PostgresScript script, TranslationContext context) {
    this.script = script;
    this.context = context;
  }

  PostgresCommand copy() {
    script.skip(1);
    if (script.accept("(")) {
      Run query = Pipeline.run(script.embeddedCommand(), script.usedPostgresOnlySyntax(), context);
      script.expect(")");
      script.expect("TO");
      requireStandardStream("STDOUT");
      return new CopyOut(query, options());
    }
    boolean binary = script.accept("BINARY");
    script.accept("main", ".");
    String table = SearchPaths.readTable(script, context.schema());
    List<String> columns = script.is("(") ? columns() : List.of();
    CreateTable definition = context.schema().definition(table);
    if (columns.isEmpty()
        && context.isPostgres()
        && definition != null
        && HiddenKey.isIn(definition)) {
      columns = HiddenKey.insertedColumns(definition).stream().map(Name::text).toList();
    }
    boolean in = script.accept("FROM");
    if (!in) {
      script.expect("TO");
    }
    requireStandardStream(in ? "STDIN" : "STDOUT");
    Map<String, String> options = options();
    if (binary) {
      options.put("format", "binary");
    }
    return in
        ? new CopyIn(table, columns, options)
        : new CopyOut(Pipeline.run(rows(table, columns), true, context), options);
  }

  private void requireStandardStream(String word) {
    if (!script.accept(word)) {
      throw new UnsupportedSqlException(
          "COPY supports only STDIN and STDOUT; in psql, use" + " \\copy for local files");
    }
  }

  private List<String> columns() {
    script.expect("(");
    List<String> columns = script.list(script::name);
    script.expect(")");
    return columns;
  }

  private static Select rows(String table, List<String> columns) {
    List<ResultColumn> all =
        columns.isEmpty()
            ? List.of(new ResultColumn.All(Span.SYNTHETIC))
            : columns.stream()
                .<ResultColumn>map(column ->
                    new ResultColumn.Single(new Column(null, null, Name.of(column)), null))
                .toList();
    return Select.of(all, new Source.Table(null, Name.of(table), null));
  }

  // Parses options in either the parenthesized syntax or the legacy syntax of PostgreSQL 8.

  private Map<String, String> options() {
    var options = new LinkedHashMap<String, String>();
    script.accept("WITH");
    if (script.accept("(")) {
      do {
        String name = script.name().toLowerCase(Locale.ROOT);
        options.put(name, script.is(",") || script.is(")") ? "" : value());
      } while (script.accept(","));
      script.expect(")");
    }
    while (!script.atEnd()) {
      legacyOption(options);
    }
    return options;
  }

  private String value() {
    if (script.accept("*")) {
      return "*";
    }
    return script.is("(") ? list(columns()) : script.value();
  }

  private static String list(List<String> columns) {
    return columns.stream()
        .map(column ->
            column.equals(column.toLowerCase(Locale.ROOT)) && column.indexOf(',') < 0
                ? column
                : '"' + column.replace("\"", "\"\"") + '"')
        .collect(Collectors.joining(","));
  }

  private void legacyOption(Map<String, String> options) {
    if (script.is("WHERE")) {
      throw new UnsupportedSqlException("COPY ... WHERE is not supported; delete rows afterwards");
    }
    if (script.is("CSV") || script.is("BINARY")) {
      options.put("format", script.name());
      return;
    }
    if (script.accept("FORCE")) {
      String name =
          script.accept("QUOTE")
              ? "force_quote"
              : script.accept("NOT", "NULL") ? "force_not_null" : "force_null";
      if (name.equals("force_null")) {
        script.expect("NULL");
      }
      options.put(name, list(script.list(() -> script.accept("*") ? "*" : script.name())));
      return;
    }
    String name = script.name();
    script.accept("AS");
    options.put(name, name.equals("header") || name.equals("freeze") ? "" : script.value());
  }
}

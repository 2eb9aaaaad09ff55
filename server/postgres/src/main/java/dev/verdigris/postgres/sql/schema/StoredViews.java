package dev.verdigris.postgres.sql.schema;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Span;
import dev.verdigris.sql.With;
import dev.verdigris.sql.parser.PostgresScript;
import dev.verdigris.sql.parser.Sql;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Defines how the views of the `postgres` dialect are stored.
///
/// A view is stored in SQLite's syntax for other clients, with a comment that marks it. A statement in
/// the `postgres` dialect reads the view's query instead of the view, so PostgreSQL's rules apply. If
/// the query had to be translated for SQLite, the comment also has a checksum of the translation and
/// the original text.
public final class StoredViews {
  private static final String MARKER = "/* postgres ";
  private static final String MARKER_END = "*/ ";

  private StoredViews() {}

  /// Returns what follows `AS` in the stored definition.
  ///
  /// @param original the query as it was written; null if `body` is that query
  public static String mark(String body, @Nullable String original) {
    String source =
        original == null
            ? ""
            : checksum(body) + ' ' + original.replace("%", "%25").replace("/", "%2F") + ' ';
    return MARKER + source + MARKER_END + body;
  }

  private static String checksum(String body) {
    return Integer.toHexString(body.hashCode());
  }

  /// Returns the query of a view that was defined in the `postgres` dialect, or null for other views.
  ///
  /// @param definition the stored `CREATE VIEW` statement
  public static @Nullable Select query(String definition) {
    Select query = writtenQuery(definition);
    if (query == null || !(Sql.parse(definition) instanceof Command.CreateView view)) {
      return null;
    }
    if (view.columns().isEmpty()) {
      return query;
    }
    Name name = Name.of("pg_view");
    var named =
        new With.Table(name, view.columns(), With.Materialized.DEFAULT, query, Span.SYNTHETIC);
    return Select.all(new Source.Table(null, name, null))
        .withWith(new With(false, List.of(named), Span.SYNTHETIC));
  }

  /// Like [#query], but without applying the view's column list.
  public static @Nullable Select writtenQuery(String definition) {
    if (!definition.contains(MARKER)
        || !(Sql.parse(definition) instanceof Command.CreateView view)) {
      return null;
    }
    String head = definition.substring(0, view.select().span().start());
    int marker = head.lastIndexOf(MARKER);
    if (marker < 0 || !head.endsWith(MARKER_END)) {
      return null;
    }
    String[] source =
        head.substring(marker + MARKER.length(), head.length() - MARKER_END.length()).split(" ", 2);
    String body = view.select().span().text();
    if (source.length == 2 && !source[0].equals(checksum(body))) {
      throw new UnsupportedSqlException(
          "view \""
              + view.name().text()
              + "\" uses PostgreSQL syntax and reads a table or column that was renamed; drop the"
              + " view and create it again");
    }
    var script =
        new PostgresScript(
            source.length < 2 ? body : source[1].replace("%2F", "/").replace("%25", "%"));
    script.usePostgresPrecedence(true);
    return script.command() instanceof Select query ? query : null;
  }
}

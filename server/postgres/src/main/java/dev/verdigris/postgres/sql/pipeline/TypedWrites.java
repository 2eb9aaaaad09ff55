package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.postgres.sql.translator.DistinctOn;
import dev.verdigris.postgres.sql.translator.Translator;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Constraint;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Expression.Literal;
import dev.verdigris.sql.From;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Node;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.Update;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rewrites the writes of the `postgres` dialect whose plain translation would have another effect.
final class TypedWrites {
  private TypedWrites() {}

  /// Returns an equivalent statement, which is the same one unless it is such a write.
  static Command rewrite(Command command, Schema schema) {
    Command rewritten =
        switch (command) {
          case Insert insert -> {
            requireIndependent(insert.returning(), insert.table(), schema);
            yield withColumnList(insert, schema);
          }
          case Update update -> {
            requireIndependent(update.returning(), update.table(), schema);
            requireOwnColumns(update.returning(), update.table(), update.from(), schema);
            yield withSnapshot(update, schema);
          }
          case Delete delete -> {
            requireIndependent(delete.returning(), delete.table(), schema);
            requireOwnColumns(delete.returning(), delete.table(), using(delete), schema);
            yield delete;
          }
          default -> command;
        };
    return TimeDefaults.rewrite(rewritten, schema);
  }

  /// In PostgreSQL, a subquery in `RETURNING` does not see the statement's changes.
  private static void requireIndependent(
      List<ResultColumn> returning, Source.Table table, Schema schema) {
    if (mayRead(returning, table, schema)) {
      throw new UnsupportedSqlException(
          "a subquery in RETURNING cannot read a view or the changed table \""
              + table.name().text()
              + "\"; run it as a separate query");
    }
  }

  /// Returns the `USING` clause, which the parser represents as a condition, or null.
  private static @Nullable From using(Delete delete) {
    return delete.where() instanceof Expression.Exists exists
            && exists.span().text().regionMatches(true, 0, "USING", 0, "USING".length())
            && exists.select().core() instanceof Select.Plain rows
        ? rows.from()
        : null;
  }

  /// In PostgreSQL, `RETURNING` also sees the sources in `FROM` or `USING`, and `*` includes them.
  private static void requireOwnColumns(
      List<ResultColumn> returning, Source.Table table, @Nullable From others, Schema schema) {
    List<Schema.Column> own = schema.columns(table.name().text());
    if (others == null || own == null) {
      return;
    }
    for (ResultColumn returned : returning) {
      returned.walk(node -> {
        boolean readsOthers =
            switch (node) {
              case ResultColumn.All _ -> true;
              case ResultColumn.AllOf all -> !all.table().is(table.exposedName());
              case Expression.Column column when column.table() != null ->
                  !table.exposedName().is(column.table());
              case Expression.Column column ->
                  !hasColumn(own, column.name()) && mayHaveColumn(others, column.name(), schema);
              default -> false;
            };
        if (readsOthers) {
          throw new UnsupportedSqlException(
              "RETURNING %s is not supported, because it includes a table in FROM or USING; return only columns of the changed table, as in RETURNING %s.*"
                  .formatted(node.sql(), table.exposedName().sql()));
        }
        return !(node instanceof Select);
      });
    }
  }

  private static boolean hasColumn(@Nullable List<Schema.Column> columns, Name name) {
    return columns != null && columns.stream().anyMatch(column -> name.is(column.name()));
  }

  /// Returns whether a table in a `FROM` clause has a column, or another source may have it.
  private static boolean mayHaveColumn(From from, Name name, Schema schema) {
    boolean isKeyword =
        name.quotes() == Name.Quotes.NONE
            && name.folded().matches("true|false|localtime(stamp)?|(\\w+_)?user|current_\\w+");
    return !isKeyword
        && from.sources().stream()
            .map(source ->
                source instanceof Source.Table table ? schema.columns(table.name().text()) : null)
            .anyMatch(columns -> columns == null || hasColumn(columns, name));
  }

  /// Keeps a subquery in `SET` from seeing the rows that are already updated. With a `FROM` clause,
  /// SQLite computes all values first.
  private static Update withSnapshot(Update update, Schema schema) {
    if (update.from() != null || !mayRead(update.assignments(), update.table(), schema)) {
      return update;
    }
    Select oneRow =
        Select.of(List.of(new ResultColumn.Single(Literal.integer(1), Name.of("pg_one"))), null);
    return update.withFrom(new From(new Source.Subselect(oneRow, null)));
  }

  private static boolean mayRead(List<? extends Node> clause, Source.Table table, Schema schema) {
    return clause.stream()
        .flatMap(part -> part.findAll(Source.Table.class).stream())
        .anyMatch(read -> read.name().is(table.name()) || schema.view(read.name().text()) != null);
  }

  /// Lists the first columns if the rows have values only for these, which SQLite does not allow.
  private static Insert withColumnList(Insert insert, Schema schema) {
    CreateTable table =
        insert.columns().isEmpty() ? schema.definition(insert.table().name().text()) : null;
    List<Schema.Column> columns =
        table == null ? null : schema.columns(insert.table().name().text());
    Select rows = insert.rows();
    if (table == null
        || columns == null
        || rows == null
        || rows.core() instanceof Select.Plain plain
            && (DistinctOn.of(plain) != null
                || !plain.columns().stream().allMatch(ResultColumn.Single.class::isInstance))) {
      return insert;
    }
    int count = Translator.values(rows.core()).size();
    long generated =
        table.columns().stream().filter(column -> column.has(Constraint.Generated.class)).count();
    if (count >= columns.size() - generated) {
      return insert;
    }
    List<Name> first = columns.stream().limit(count).map(column -> Name.of(column.name())).toList();
    return insert.withRows(first, rows);
  }
}

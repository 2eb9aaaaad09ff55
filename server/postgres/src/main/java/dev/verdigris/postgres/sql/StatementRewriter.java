package dev.verdigris.postgres.sql;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Update;
import java.util.List;

/// A rewriter that also descends into `INSERT`, `UPDATE` and `DELETE`.
abstract class StatementRewriter extends Rewriter {
  /// Returns the statement with its queries and expressions rewritten.
  Command command(Command command) {
    return switch (command) {
      case Select select -> select(select);
      case Insert insert ->
          new Insert(
              insert.with() == null ? null : with(insert.with()),
              insert.conflict(),
              insert.table(),
              insert.columns(),
              insert.rows() == null ? null : select(insert.rows()),
              insert.upserts().stream().map(this::upsert).toList(),
              returning(insert.returning()),
              insert.span());
      case Update update ->
          new Update(
              update.with() == null ? null : with(update.with()),
              update.conflict(),
              update.table(),
              update.assignments().stream()
                  .map(
                      set ->
                          new Update.Assignment(set.columns(), expression(set.value()), set.span()))
                  .toList(),
              update.from() == null ? null : from(update.from()),
              update.where() == null ? null : expression(update.where()),
              returning(update.returning()),
              update.orderBy(),
              update.limit(),
              update.span());
      case Delete delete ->
          new Delete(
              delete.with() == null ? null : with(delete.with()),
              delete.table(),
              delete.where() == null ? null : expression(delete.where()),
              returning(delete.returning()),
              delete.orderBy(),
              delete.limit(),
              delete.span());
      default -> command;
    };
  }

  /// Rewrites an `ON CONFLICT` clause. By default, it is unchanged.
  Insert.Upsert upsert(Insert.Upsert upsert) {
    return upsert;
  }

  /// Rewrites a `RETURNING` clause. By default, it is unchanged.
  List<ResultColumn> returning(List<ResultColumn> columns) {
    return columns;
  }
}

package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.sql.Command;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.ResultColumn;
import dev.verdigris.sql.Rewriter;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Update;
import dev.verdigris.sql.With;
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
      case Update update -> {
        With with = update.with() == null ? null : with(update.with());
        yield update
            .withAssignments(assignments(update.assignments()))
            .withRows(
                with,
                update.table(),
                update.from() == null ? null : from(update.from()),
                update.where() == null ? null : expression(update.where()))
            .withReturning(returning(update.returning()));
      }
      case Delete delete ->
          delete
              .withRows(
                  delete.with() == null ? null : with(delete.with()),
                  delete.table(),
                  delete.where() == null ? null : expression(delete.where()))
              .withReturning(returning(delete.returning()));
      default -> command;
    };
  }

  List<Update.Assignment> assignments(List<Update.Assignment> assignments) {
    return assignments.stream().map(set -> set.withValue(expression(set.value()))).toList();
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

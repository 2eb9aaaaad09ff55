package dev.verdigris.postgres;

import dev.verdigris.postgres.sql.Schema;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.With;
import dev.verdigris.sql.parser.Sql;
import java.util.HashSet;
import java.util.LinkedHashSet;

/// A query of catalogs or session functions runs on the session's read connection, which does not see
/// the rows that the transaction has written.
final class CommittedReads {
  private CommittedReads() {}

  /// Rejects such a query if it also reads a table, unless it only passes values to `setval`, as
  /// frameworks do after loading rows.
  static void requireNoUserTables(String sql, Schema schema) {
    var tables = new LinkedHashSet<String>();
    var ctes = new HashSet<String>();
    var functions = new HashSet<String>();
    Sql.parse(sql)
        .walk(
            node -> {
              switch (node) {
                case Source.Table table when table.schema() == null ->
                    tables.add(table.name().folded());
                case With.Table cte -> ctes.add(cte.name().folded());
                case Expression.Call call -> functions.add(call.function().folded());
                default -> {}
              }
              return true;
            });
    for (String table : tables) {
      if (!functions.contains("setval") && !ctes.contains(table) && schema.columns(table) != null) {
        throw new PgException(
            SqlStates.NOT_SUPPORTED,
            "after a write in the same transaction, a query cannot read both the table \""
                + table
                + "\" and catalogs or session functions such as current_setting; use two queries");
      }
    }
  }
}

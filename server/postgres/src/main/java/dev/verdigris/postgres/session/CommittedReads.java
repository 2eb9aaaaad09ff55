package dev.verdigris.postgres.session;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.sql.schema.Schema;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.parser.Sql;

/// A query of catalogs or session functions runs on the session's read connection, which does not see
/// the rows that the transaction has written.
final class CommittedReads {
  private CommittedReads() {}

  /// Rejects such a query if it also reads a table, unless it only passes values to `setval`, as
  /// frameworks do after loading rows.
  static void requireNoUserTables(String sql, Schema schema) {
    Command query = Sql.parse(sql);
    if (query.contains(node -> node instanceof Expression call && call.isCallOf("setval"))) {
      return;
    }
    for (Source.Table source : query.storedTables()) {
      String table = source.name().folded();
      if (source.schema() == null && schema.columns(table) != null) {
        throw new PgException(
            SqlStates.NOT_SUPPORTED,
            "after a write in the same transaction, a query cannot read both the table \""
                + table
                + "\" and catalogs or session functions such as current_setting; use two queries");
      }
    }
  }
}

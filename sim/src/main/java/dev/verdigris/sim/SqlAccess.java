package dev.verdigris.sim;

import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.database.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Accesses a database with plain SQL, as a client would.
final class SqlAccess {
  private SqlAccess() {}

  /// Runs a query and returns each value as a string.
  static List<List<@Nullable String>> query(Replica replica, String sql) {
    var rows = new ArrayList<List<@Nullable String>>();
    read(
        replica,
        sql,
        row -> {
          var values = new ArrayList<@Nullable String>();
          for (int i = 0; i < row.columnCount(); i++) {
            values.add(row.columnText(i));
          }
          rows.add(values);
        });
    return rows;
  }

  static void read(Replica replica, String sql, Consumer<Statement> reader) {
    replica.transact(session -> {
      try (Statement statement = session.prepare(sql)) {
        statement.rows().forEach(reader);
      }
      return true;
    });
  }

  /// Runs statements within a client's transaction.
  static void run(LocalSession session, List<Workload.Sql> statements) {
    for (Workload.Sql sql : statements) {
      try (Statement statement = session.prepare(sql.text())) {
        SqlValues.bind(statement, 1, sql.values()).run();
      }
    }
  }
}

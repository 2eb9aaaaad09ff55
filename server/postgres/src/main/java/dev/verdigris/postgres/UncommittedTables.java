package dev.verdigris.postgres;

import dev.verdigris.postgres.functions.Functions;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalSession;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The tables as the session's transaction has changed them, which nobody else sees yet, not even
/// the session's own connection. They have no rows: statements are compiled there, and never run.
final class UncommittedTables implements AutoCloseable {
  private final Transaction transaction;
  private @Nullable Connection drawn;
  private int changes;

  UncommittedTables(Transaction transaction) {
    this.transaction = transaction;
  }

  /// Null if the transaction has changed no table: then what is committed counts.
  @Nullable Connection connection() {
    if (transaction.schemaChanges() != changes) {
      close();
      changes = transaction.schemaChanges();
      if (changes > 0) {
        drawn = draw(transaction.write(new Definitions(), false));
      }
    }
    return drawn;
  }

  private static Connection draw(List<String> definitions) {
    Connection connection = Connection.openMemory();
    Functions.register(connection);
    connection.createFunction(
        GeneratedDefault.FUNCTION,
        1,
        Set.of(FunctionFlag.INNOCUOUS),
        (_, result) -> result.setNull());
    for (String definition : definitions) {
      try {
        connection.exec(definition);
      } catch (SqliteException _) { // one that needs more than a schema is not described
      }
    }
    return connection;
  }

  /// What makes the tables, views and indexes of the transaction.
  private record Definitions() implements InteractiveTransaction.Step<List<String>> {
    @Override
    public List<String> run(LocalSession session) {
      var definitions = new ArrayList<String>();
      try (Statement rows =
          session.prepare(
              """
              SELECT sql FROM sqlite_schema
              WHERE sql IS NOT NULL AND type <> 'trigger'
                  AND tbl_name NOT LIKE '%\\_\\_vg\\_%' ESCAPE '\\'
                  AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'
              ORDER BY rowid\
              """)) {
        while (rows.step()) {
          definitions.add(Objects.requireNonNull(rows.columnText(0)));
        }
      }
      return definitions;
    }

    @Override
    public long digest(List<String> definitions) {
      return definitions.hashCode();
    }

    @Override
    public long bytes() {
      return 0;
    }
  }

  @Override
  public void close() {
    if (drawn != null) {
      drawn.close();
      drawn = null;
    }
  }
}

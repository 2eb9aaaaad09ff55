package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.functions.Functions;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.DatabaseImage;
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

/// An empty in-memory copy of the schema that includes the transaction's uncommitted changes, which
/// even the session's read connection cannot see yet. Statements are compiled against it, but never
/// run.
public final class UncommittedTables implements AutoCloseable {
  private final Transaction transaction;
  private @Nullable Connection schemaCopy;
  private @Nullable List<DatabaseImage> catalogs;
  private int changes;

  public UncommittedTables(Transaction transaction) {
    this.transaction = transaction;
  }

  /// Returns the connection to the copy, or null if the transaction has not changed the schema and
  /// the committed one applies.
  public @Nullable Connection connection() {
    if (transaction.schemaChanges() != changes) {
      close();
      changes = transaction.schemaChanges();
      if (changes > 0) {
        schemaCopy = createSchemaCopy(transaction.write(new Definitions(), false));
      }
    }
    return schemaCopy;
  }

  /// Returns catalogs that describe the copy, or null if the committed schema applies.
  public @Nullable List<DatabaseImage> catalogs() {
    Connection copy = connection();
    if (copy != null && catalogs == null) {
      catalogs = Catalogs.describe(copy);
    }
    return catalogs;
  }

  /// Lets a connection compile statements that generate keys, which only the writer can run.
  public static void declareKeyFunction(Connection connection) {
    connection.createFunction(
        GeneratedDefault.FUNCTION,
        -1,
        Set.of(FunctionFlag.INNOCUOUS),
        (_, result) -> result.setError("keys can be generated only by a statement that writes"));
  }

  private static Connection createSchemaCopy(List<String> definitions) {
    Connection connection = Connection.openMemory();
    Functions.register(connection);
    LockingStep.register(connection);
    declareKeyFunction(connection);
    InsertedKeys.register(connection, () -> InsertedKeys.NONE);
    for (String definition : definitions) {
      try {
        connection.exec(definition);
      } catch (SqliteException _) { // skips definitions that need more than the schema
      }
    }
    return connection;
  }

  /// Reads the definitions of the tables, views and indexes that the transaction sees.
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
    if (schemaCopy != null) {
      schemaCopy.close();
      schemaCopy = null;
      catalogs = null;
    }
  }
}

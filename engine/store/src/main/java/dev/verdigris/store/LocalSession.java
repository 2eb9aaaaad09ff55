package dev.verdigris.store;

import dev.verdigris.model.Position;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.wire.WireFormat;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The database as seen by a client transaction. It accepts any SQL except statements that would
/// end the transaction, access other files or modify internal objects. Such a statement fails to
/// compile, with [dev.verdigris.sqlite.SqliteException#isDenied].
///
/// A session is valid until the work that received it returns. Close all statements before then.
public interface LocalSession {
  /// The maximum size of a value or row that a client may write, so that each row fits in a
  /// message.
  int ROW_BYTES_MAX = WireFormat.VALUE_BYTES_MAX;

  /// Starts the [#denialReason] of a statement that [#requireReplicatedTables] rejects.
  String NOT_REPLICATED = "cannot wait for replicas: table ";

  /// Returns whether `sql` starts with `INSERT`, `UPDATE`, `DELETE` or `REPLACE`, and so is known
  /// to change only rows.
  static boolean changesRows(String sql) {
    return startsWith(sql, "INSERT ")
        || startsWith(sql, "UPDATE ")
        || startsWith(sql, "DELETE ")
        || startsWith(sql, "REPLACE ");
  }

  private static boolean startsWith(String sql, String keyword) {
    return sql.regionMatches(true, 0, keyword, 0, keyword.length());
  }

  /// Rejects schema changes for the rest of the transaction.
  ///
  /// @param reason the message that [#denialReason] returns for a rejected statement
  void forbidSchemaChanges(String reason);

  /// Compiles exactly one statement, which is cached for reuse when it is closed. Cluster-wide DDL
  /// is executed immediately, and the returned statement is a no-op.
  Statement prepare(String sql);

  /// Runs one statement to completion and returns the number of rows that it changed.
  long execute(String sql);

  /// Runs the DDL that makes the replicated tables match definitions in the format of schema files.
  /// It is denied if they are invalid, or if they differ and DDL does not replicate on this node.
  void migrate(List<String> definitions);

  /// Returns the number of rows changed by the last `INSERT`, `UPDATE` or `DELETE`, excluding
  /// changes made by triggers.
  long changes();

  /// Returns the generated key of the last row that the last statement inserted. Returns null if
  /// the client supplied the key or no row was inserted.
  @Nullable Long generatedKey();

  /// Like [#generatedKey], but includes the table and column.
  @Nullable GeneratedKey generatedKeyWithTable();

  /// Returns the values that the last statement generated, with the most recently used table last.
  List<GeneratedValues> generatedValues();

  /// Returns and clears the notice for the last successful statement, for example that a new table
  /// is not replicated. Returns null if there is none.
  @Nullable String takeNotice();

  /// Returns why the last denied statement was denied, or null if none was.
  @Nullable String denialReason();

  /// Creates a savepoint. If a name is used more than once, it refers to the latest savepoint.
  void savepoint(String name);

  /// Rolls back to a savepoint, which remains in place.
  void rollbackTo(String savepoint);

  /// Releases a savepoint and all later ones.
  void release(String savepoint);

  /// Disables foreign key enforcement for the rest of the transaction. Rows without a parent are
  /// then listed as conflicts, like those received from other nodes.
  void disableForeignKeys();

  /// Runs `work` without foreign key checks and actions.
  void withoutForeignKeys(Runnable work);

  /// Rejects later statements of this session that use a table for which `policy` has no grant.
  ///
  /// @param policy null allows all tables, which is the default
  void restrictTables(@Nullable TablePolicy policy);

  /// Fails later statements of this session that change a row which `guard` protects.
  ///
  /// @param guard null allows all rows, which is the default
  void guardRows(@Nullable RowGuard guard);

  /// Reports the transaction's changes to some replicated tables, if it commits. A later call replaces this one.
  ///
  /// @param listener runs on the writer, and must neither block nor throw
  void reportChanges(List<String> tables, Consumer<ChangedRows> listener);

  /// Sets whether later statements are rejected if they insert, update or delete in a table that is
  /// not replicated. Triggers may still write such tables.
  void requireReplicatedTables(boolean isRequired);

  /// Returns the position that the transaction will have if it commits without further writes, or
  /// null if it has changed no replicated row.
  @Nullable Position pendingPosition();

  /// Returns what an earlier transaction saved with this key, or null if there is none.
  IdempotencyKeys.@Nullable Entry findIdempotencyKey(IdempotencyKeys.Key key, Instant now);

  /// @throws StoreException if the node has too many recent keys
  void saveIdempotencyKey(IdempotencyKeys.Key key, IdempotencyKeys.Entry entry, Instant now);
}

package dev.verdigris.sqlite;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// A connection to one SQLite database.
///
/// Only one platform thread may use it at a time, and passing it to another thread requires a
/// happens-before edge. Only [#explainAbort] and [#denyLargeValues] may be called concurrently.
/// Virtual threads are rejected, because a native call pins the carrier thread for as long as a
/// query runs.
///
/// Every SQLite error is thrown as a [SqliteException]. Using a closed connection is a programming
/// error and throws `IllegalStateException`.
public final class Connection implements AutoCloseable {
  /// The maximum number of idle statements in the cache of [#cached]. Beyond it, the least recently
  /// used one is freed. Recompiling a small one takes about ten microseconds.
  public static final int CACHED_STATEMENTS_MAX = 128;

  /// Shorter values take little memory beside the statement that they are bound to.
  private static final int LARGE_BINDING_BYTES = 256;

  /// The number of SQLite VM instructions between two checks of the [#stopWhen] condition: about
  /// ten microseconds.
  public static final int INSTRUCTIONS_PER_STOP_CHECK = 1_000;

  /// The longest text that can be read without allocating a temporary byte array.
  private static final int SCRATCH_BYTES = 8 * 1024;

  // Open flags (sqlite.org/c3ref/c_open_autoproxy.html). No mutex is needed because one thread uses
  // the connection at a time. Errors carry their extended result code.
  private static final int OPEN_URI = 0x40;
  private static final int OPEN_NOMUTEX = 0x8000;
  private static final int OPEN_EXTENDED_CODES = 0x200_0000;
  private static final int DBSTATUS_DEFERRED_FKS = 10;
  private static final int CONSTRAINT_FOREIGNKEY = ResultCode.CONSTRAINT | 3 << 8;

  // The parts that statements also use.
  final ConnectionHandle handle;
  final ConnectionErrors errors;
  final StatementCompiler compiler;
  final Executions executions = new Executions();

  private final UpcallFailures upcallFailures = new UpcallFailures();
  private final CallbackRegistry callbacks;
  private final DatabaseCopier copier;
  private final byte[] scratch = new byte[SCRATCH_BYTES];
  private long schemaVersion = -1;
  private int valueBudget;
  private long boundBytes;

  private Connection(long pointer) {
    handle = new ConnectionHandle(pointer);
    errors = new ConnectionErrors(handle, upcallFailures);
    compiler = new StatementCompiler(this, handle, errors);
    callbacks = new CallbackRegistry(handle, errors, upcallFailures);
    copier = new DatabaseCopier(handle, errors, compiler);
  }

  /// Opens a database file.
  ///
  /// @throws SqliteUnavailableException if no usable SQLite library is found
  public static Connection open(Path file, OpenMode mode) {
    // An absolute path cannot be mistaken for ":memory:" or a "file:" URI.
    return open(file.toAbsolutePath().toString(), mode.flags);
  }

  /// Opens a database file read-only, without taking locks or creating files next to it. The file
  /// must not be written while it is open. The contents of its write-ahead log or journal are
  /// ignored.
  public static Connection openImmutable(Path file) {
    String path =
        file.toAbsolutePath()
            .toString()
            .replace("%", "%25")
            .replace("?", "%3f")
            .replace("#", "%23");
    return open("file:" + path + "?immutable=1", OpenMode.READ_ONLY.flags | OPEN_URI);
  }

  /// Opens an empty in-memory database, which is discarded when the connection closes.
  public static Connection openMemory() {
    return open(":memory:", OpenMode.READ_WRITE_CREATE.flags);
  }

  private static Connection open(String name, int mode) {
    ConnectionHandle.requirePlatformThread();
    SqliteLibrary.load(); // report a missing library here, not as a failed initializer of `Native`
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment out = arena.allocate(JAVA_LONG);
      int flags = mode | OPEN_NOMUTEX | OPEN_EXTENDED_CODES;
      int result = Native.open(arena.allocateFrom(name), out, flags, InterruptibleSorts.NAME);
      long handle = out.get(JAVA_LONG, 0);
      if (result == ResultCode.OK) {
        return new Connection(handle);
      }
      String message = handle == 0 ? Native.errorText(result) : Native.errorMessage(handle);
      Native.close(handle);
      throw new SqliteException(result, message + ": " + name, SqliteException.NO_OFFSET, null);
    }
  }

  // SQL.

  /// Compiles exactly one statement. Surrounding whitespace, comments and semicolons are allowed.
  ///
  /// @throws SqliteException if compilation fails, or with [ResultCode#MISUSE] if `sql` contains no
  ///     statement or more than one
  public Statement prepare(String sql) {
    return compiler.prepareOne(sql, false);
  }

  /// Compiles a query for a single use.
  ///
  /// @param parameters strings, integers or byte arrays
  public Rows query(String sql, Object... parameters) {
    return new Rows(prepare(sql), true, parameters);
  }

  /// Compiles the first statement of `sql` and stores the rest as its [Statement#tail]. Returns
  /// null if `sql` contains no statement.
  public @Nullable Statement prepareFirst(String sql) {
    return compiler.compile(sql, false);
  }

  /// Like [#prepare], but [Statement#close] returns the compiled statement to a cache, unless the
  /// SQL is long. Use it for recurring SQL, not for SQL with inlined values.
  public Statement cached(String sql) {
    return compiler.cached(sql);
  }

  /// Compiles `sql` as a replacement for `original`, which must not have run and is freed. The
  /// replacement reports the original's text, and [#cached] caches it under that text.
  public Statement replaceStatement(Statement original, String sql) {
    try {
      Statement replacement = compiler.prepareOne(sql, original.isCacheable());
      replacement.adoptSqlOf(original);
      return replacement;
    } finally {
      original.free();
    }
  }

  /// Frees all cached statements, so that they are recompiled on their next use.
  public void clearStatementCache() {
    compiler.clearCache();
  }

  /// Reloads the schema if another connection has changed it. SQLite does this only when a
  /// statement runs, so a statement that was only compiled would report outdated columns. Inside a
  /// transaction, the schema then stays fixed.
  ///
  /// Sources: sqlite.org/pragma.html#pragma_schema_version.
  public void refreshSchema() {
    long version;
    try (Statement row = cached("PRAGMA schema_version")) {
      row.step();
      version = row.columnLong(0);
    }
    if (version != schemaVersion) {
      clearStatementCache();
      try (Statement any = prepare("SELECT 1 FROM sqlite_schema LIMIT 1")) {
        any.step(); // makes SQLite detect the stale schema and reload it
      }
      schemaVersion = version;
    }
  }

  /// Runs any number of statements without parameters and discards their rows.
  ///
  /// @throws SqliteException if a statement fails; the preceding ones have already run
  public void exec(String sql) {
    compiler.exec(sql);
  }

  // Counters and state.

  /// Returns the number of rows changed by the last `INSERT`, `UPDATE` or `DELETE`, excluding
  /// triggers.
  public long changes() {
    return Native.changes(handle.require());
  }

  /// Returns the value of `last_insert_rowid()`.
  public long lastInsertRowid() {
    return Native.lastInsertRowid(handle.require());
  }

  /// Sets the value that `last_insert_rowid()` returns until the next insert.
  public void lastInsertRowid(long rowid) {
    Native.setLastInsertRowid(handle.require(), rowid);
  }

  /// Returns whether a transaction is open: from `BEGIN` or `SAVEPOINT` until it commits, is rolled
  /// back or is aborted by an error.
  public boolean inTransaction() {
    return !Native.autocommit(handle.require());
  }

  /// Fails as COMMIT would if a deferred foreign key constraint is violated.
  ///
  /// Sources: sqlite.org/c3ref/c_dbstatus_options.html, `SQLITE_DBSTATUS_DEFERRED_FKS`.
  ///
  /// @throws SqliteException a [constraint violation][SqliteException#isConstraint]
  public void checkDeferredForeignKeys() {
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment violations = memory.allocate(JAVA_INT);
      errors.check(
          Native.status(
              handle.require(), DBSTATUS_DEFERRED_FKS, violations, memory.allocate(JAVA_INT)));
      if (violations.get(JAVA_INT, 0) != 0) {
        throw new SqliteException(
            CONSTRAINT_FOREIGNKEY,
            "FOREIGN KEY constraint failed",
            SqliteException.NO_OFFSET,
            null);
      }
    }
  }

  /// Returns the sequence number of the statement execution in progress, or 0 if there is none.
  /// Statements that a SQL function runs belong to the execution that called the function.
  public long currentExecutionId() {
    return executions.currentId();
  }

  /// Returns the sequence number of the most recently started execution.
  public long lastExecutionId() {
    return executions.lastId();
  }

  /// Sets the listener for failed executions; null removes it.
  public void onFailure(@Nullable FailureListener listener) {
    executions.onFailure(listener);
  }

  /// Notified of a failed execution before the caller sees the exception. By then SQLite has rolled
  /// back the statement, the whole transaction or nothing, depending on the conflict clause. The
  /// listener must not run SQL.
  @FunctionalInterface
  public interface FailureListener {
    /// @param mayWrite whether the statement can modify the database
    void failed(long executionId, boolean mayWrite);
  }

  /// Sets a listener for each error that shows the database file to be damaged. It is called on
  /// the thread that uses this connection, and must not use the connection.
  public void onCorruption(Consumer<SqliteException> listener) {
    errors.onCorruption(listener);
  }

  // Control.

  /// Until [#clearAbort], statements that are interrupted fail with `reason` in their message. Safe
  /// to call from any thread.
  public void explainAbort(String reason) {
    errors.explainAbort(reason);
  }

  /// Until [#clearAbort], a statement fails as interrupted when it creates a large value. SQLite
  /// checks for interruption only in loops, and can allocate gigabytes for one row in between. Call
  /// [#explainAbort] first. Safe to call from any thread, because SQLite only reads the limit.
  public void denyLargeValues() {
    handle.denyLargeValues();
  }

  /// Reverts [#explainAbort] and [#denyLargeValues].
  public void clearAbort() {
    errors.explainAbort(null);
    handle.allowLargeValues();
  }

  /// Limits each value to an equal share of `bytes` for every function call and concatenation in its
  /// statement, which otherwise fails as interrupted. 0 removes the budget.
  public void setValueBudget(int bytes) {
    valueBudget = bytes;
  }

  int valueBudget() {
    return valueBudget;
  }

  /// Polls `condition` while statements run and interrupts them once it is true; null removes the
  /// condition. The condition must not use the connection. For a deadline, pass `() ->
  /// System.nanoTime() - deadlineNanos > 0`.
  public void stopWhen(@Nullable BooleanSupplier condition) {
    Native.progressHandler(
        handle.require(), INSTRUCTIONS_PER_STOP_CHECK, callbacks.upcalls().stopWhen(condition));
  }

  /// Runs a statement with the [#stopWhen] condition disabled. SQLite counts a prepared statement's
  /// instructions across all its executions and may poll the condition after the work is done, so a
  /// successful BEGIN or COMMIT could otherwise be reported as interrupted.
  public void runUninterruptibly(Statement statement) {
    callbacks.upcalls().setUninterruptible(true);
    try {
      statement.run();
    } finally {
      callbacks.upcalls().setUninterruptible(false);
    }
  }

  /// Sets how long to wait for another connection's lock before failing as busy. The default is
  /// zero.
  public void busyTimeout(Duration timeout) {
    int millis = Math.clamp(timeout.toMillis(), 0, Integer.MAX_VALUE);
    errors.check(Native.busyTimeout(handle.require(), millis));
  }

  /// Sets the authorizer for all statements compiled from now on; null removes it.
  public void authorizer(@Nullable Authorizer authorizer) {
    errors.check(
        Native.setAuthorizer(handle.require(), callbacks.upcalls().authorizer(authorizer)));
  }

  /// Calls `listener` after each commit on this connection with the number of frames in the
  /// write-ahead log. This disables SQLite's automatic checkpoints, so the caller must run them.
  /// The listener runs inside the commit, on its thread, and must not use the connection.
  ///
  /// Sources: sqlite.org/c3ref/wal_hook.html.
  public void afterCommit(IntConsumer listener) {
    Native.walHook(handle.require(), callbacks.upcalls().afterCommit(listener));
  }

  /// Sets a limit and returns its previous value.
  public int limit(Limit limit, int value) {
    return handle.limit(limit, value);
  }

  public void set(Setting setting, boolean on) {
    errors.check(Native.dbConfig(handle.require(), setting.code, on ? 1 : 0));
  }

  /// Returns the declared collation of a column, such as `BINARY`.
  ///
  /// @throws SqliteException if there is no such column
  public String collation(String table, String column) {
    long db = handle.require();
    try (Arena text = Arena.ofConfined()) {
      MemorySegment out = text.allocate(JAVA_LONG);
      errors.check(
          Native.collation(
              db,
              text.allocateFrom("main"),
              text.allocateFrom(table),
              text.allocateFrom(column),
              out));
      return Objects.requireNonNull(Native.string(out.get(JAVA_LONG, 0)));
    }
  }

  // Functions.

  /// Registers or replaces a SQL function. Its resources are freed only when the connection closes.
  ///
  /// @param argumentCount 0 to 127, or -1 for any number
  public void createFunction(
      String name, int argumentCount, Set<FunctionFlag> flags, ScalarFunction function) {
    callbacks.createFunction(name, argumentCount, flags, function);
  }

  /// Registers or replaces an aggregate function without side effects that accepts any number of
  /// arguments.
  public void createAggregate(String name, AggregateFunction function) {
    callbacks.createAggregate(name, function);
  }

  /// Registers or replaces a collation.
  ///
  /// @param order a total order of all strings; it must not throw
  public void createCollation(String name, Comparator<String> order) {
    callbacks.createCollation(name, order);
  }

  /// Registers or replaces a table-valued function, such as [GenerateSeries].
  public void createTableFunction(String name, TableFunction function) {
    callbacks.createTableFunction(name, function);
  }

  // Serialization, backup and checkpoints.

  /// Returns the main database in file format. Call it outside a transaction.
  public byte[] serialize() {
    return copier.serialize();
  }

  /// Returns an image of `main` or of an attached database, which other connections can [#attach].
  /// Call it outside a transaction.
  public DatabaseImage image(String schema) {
    return copier.image(schema);
  }

  /// Replaces the main database with an in-memory database that has this content. The previous
  /// database file, if any, is not modified. No statement may be running. An image of a database in
  /// WAL mode is unreadable, so leave WAL mode before serializing.
  public void deserialize(byte[] image) {
    copier.deserialize(image);
  }

  /// Attaches an image as a read-only database, without copying it. It replaces any image already
  /// attached under this name; attaching the same image again does nothing.
  ///
  /// This also works inside a transaction, unless the transaction has read the previous image. The
  /// [#authorizer] must allow `ATTACH`.
  ///
  /// @param schema an identifier that needs no quoting
  public void attach(String schema, DatabaseImage image) {
    copier.attach(schema, image);
  }

  /// Replaces the contents of the main database with those of `source` in one transaction. Other
  /// connections, and recovery after a crash, see either the old or the new contents. Neither
  /// connection may have an open transaction, and `source` must not be written during the copy.
  ///
  /// Sources: sqlite.org/backup.html.
  ///
  /// @param pagesLeft periodically receives the number of pages left to copy
  /// @throws SqliteException if the copy fails; with [ResultCode#READONLY] if this database is in
  ///     WAL mode and has a different page size
  public void restoreFrom(Connection source, IntConsumer pagesLeft) {
    copier.restoreFrom(source.handle, pagesLeft);
  }

  /// Checkpoints the write-ahead logs of all attached databases.
  public Checkpoint checkpoint(Checkpoint.Mode mode) {
    long db = handle.require();
    try (Arena out = Arena.ofConfined()) {
      MemorySegment log = out.allocate(JAVA_INT);
      MemorySegment copied = out.allocate(JAVA_INT);
      int result = Native.checkpoint(db, mode.code, log, copied);
      boolean busy = (result & 0xFF) == ResultCode.BUSY;
      if (!busy) {
        errors.check(result);
      }
      return new Checkpoint(!busy, log.get(JAVA_INT, 0), copied.get(JAVA_INT, 0));
    }
  }

  /// Calls `fsync` on the main database file, to make checkpointed pages durable. A checkpoint does
  /// this itself only when it reaches the end of the log.
  ///
  /// Java's file API cannot be used for this, because closing the file would release the process's
  /// POSIX locks on the database.
  public void sync() {
    try (Arena out = Arena.ofConfined()) {
      int result = Native.sync(handle.require(), out.allocate(JAVA_LONG));
      if (result != ResultCode.OK) {
        throw new SqliteException(
            result, Native.errorText(result), SqliteException.NO_OFFSET, null);
      }
    }
  }

  /// Frees all statements and closes the connection. An open transaction is rolled back.
  @Override
  public void close() {
    if (upcallFailures.isInCallback()) {
      throw new IllegalStateException(
          "cannot close the connection from within a function called by SQLite");
    }
    long db = handle.release();
    if (db == 0) {
      return;
    }
    compiler.freeAll();
    Native.close(db);
    callbacks.releaseAll();
    copier.releaseImages();
  }

  // Internal methods used by Statement.

  /// Decodes UTF-8 text. Only long texts need a temporary byte array.
  String text(long pointer, int length) {
    if (length > SCRATCH_BYTES) {
      return new String(Native.copy(pointer, length), StandardCharsets.UTF_8);
    }
    MemorySegment.copy(Native.MEMORY, JAVA_BYTE, pointer, scratch, 0, length);
    return new String(scratch, 0, length, StandardCharsets.UTF_8);
  }

  void countBinding(int bytes) {
    boundBytes += bytes < LARGE_BINDING_BYTES ? 0 : bytes;
  }

  /// Returns the total size of the large values that have ever been bound.
  long boundBytes() {
    return boundBytes;
  }
}

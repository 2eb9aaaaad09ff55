package dev.verdigris.sqlite;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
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

  private static final long CACHED_BYTES_GUARANTEED = 32 << 10;
  private static final long CACHED_BYTES_MAX = 4 << 20;

  /// Shorter values take little memory beside the statement that they are bound to.
  private static final int LARGE_BINDING_BYTES = 256;

  /// The longest SQL, in characters, that [#cached] caches, because the cache also retains the
  /// text.
  private static final int CACHED_SQL_CHARS_MAX = 16 * 1024;

  /// The number of SQLite VM instructions between two checks of the [#stopWhen] condition: about
  /// ten microseconds.
  public static final int INSTRUCTIONS_PER_STOP_CHECK = 1_000;

  /// The longest value that SQLite may create after [#denyLargeValues].
  private static final int ABORTED_VALUE_BYTES_MAX = 4 * 1024;

  /// The number of pages that [#restoreFrom] copies between two progress reports: a few megabytes.
  private static final int PAGES_PER_STEP = 1_024;

  /// The longest text that can be read without allocating a temporary byte array.
  private static final int SCRATCH_BYTES = 8 * 1024;

  // Open flags (sqlite.org/c3ref/c_open_autoproxy.html). No mutex is needed because one thread uses
  // the connection at a time. Errors carry their extended result code.
  private static final int OPEN_URI = 0x40;
  private static final int OPEN_NOMUTEX = 0x8000;
  private static final int OPEN_EXTENDED_CODES = 0x200_0000;
  private static final int PREPARE_PERSISTENT = 1;
  private static final int DBSTATUS_DEFERRED_FKS = 10;
  private static final int CONSTRAINT_FOREIGNKEY = ResultCode.CONSTRAINT | 3 << 8;

  // sqlite.org/c3ref/c_deserialize_freeonclose.html: SQLite owns the memory and may enlarge it.
  private static final int DESERIALIZE_OWNED = 1 | 2;
  private static final int DESERIALIZE_READONLY = 4;

  private final Object handleLock = new Object();
  private final List<UpcallTarget> upcallTargets = new ArrayList<>();
  private final UpcallFailures upcallFailures = new UpcallFailures();
  private final Set<Statement> statements = Collections.newSetFromMap(new IdentityHashMap<>());
  private final List<StatementCache> caches = new ArrayList<>();
  private final StatementCache cache =
      newCache(CACHED_STATEMENTS_MAX, CACHED_BYTES_GUARANTEED, CACHED_BYTES_MAX);
  private final Map<String, @Nullable DatabaseImage> images = new HashMap<>();
  private final byte[] scratch = new byte[SCRATCH_BYTES];
  private @Nullable ConnectionUpcalls upcalls;
  private long schemaVersion = -1;
  private @Nullable FailureListener failureListener;
  private @Nullable Consumer<SqliteException> corruptionListener;
  private long lastExecutionId;
  private long currentExecutionId;
  private volatile @Nullable String abortReason;

  /// The value limit that [#denyLargeValues] replaced, or 0. Guarded by `handleLock`.
  private int replacedValueLimit;

  private int valueBudget;
  private long boundBytes;

  // Written under `handleLock`, so that another thread never uses a freed connection.
  private long handle;

  private Connection(long handle) {
    this.handle = handle;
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
    requirePlatformThread();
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
    return prepareOne(sql, false);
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
    return compile(sql, false);
  }

  /// Like [#prepare], but [Statement#close] returns the compiled statement to a cache, unless the
  /// SQL is long. Use it for recurring SQL, not for SQL with inlined values.
  public Statement cached(String sql) {
    requireOpen();
    requirePlatformThread();
    Statement cachedStatement = cache.take(sql);
    return cachedStatement != null
        ? cachedStatement.reopen()
        : prepareOne(sql, sql.length() <= CACHED_SQL_CHARS_MAX);
  }

  /// Compiles `sql` as a replacement for `original`, which must not have run and is freed. The
  /// replacement reports the original's text, and [#cached] caches it under that text.
  public Statement replaceStatement(Statement original, String sql) {
    try {
      Statement replacement = prepareOne(sql, original.isCacheable());
      replacement.adoptSqlOf(original);
      return replacement;
    } finally {
      original.free();
    }
  }

  /// Frees all cached statements, so that they are recompiled on their next use.
  public void clearStatementCache() {
    cache.clear();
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
    long db = requireOpen();
    requirePlatformThread();
    requireNoNul(sql);
    try (Arena text = Arena.ofConfined()) {
      check(Native.exec(db, text.allocateFrom(sql, StandardCharsets.UTF_8)));
    }
  }

  // Counters and state.

  /// Returns the number of rows changed by the last `INSERT`, `UPDATE` or `DELETE`, excluding
  /// triggers.
  public long changes() {
    return Native.changes(requireOpen());
  }

  /// Returns the value of `last_insert_rowid()`.
  public long lastInsertRowid() {
    return Native.lastInsertRowid(requireOpen());
  }

  /// Sets the value that `last_insert_rowid()` returns until the next insert.
  public void lastInsertRowid(long rowid) {
    Native.setLastInsertRowid(requireOpen(), rowid);
  }

  /// Returns whether a transaction is open: from `BEGIN` or `SAVEPOINT` until it commits, is rolled
  /// back or is aborted by an error.
  public boolean inTransaction() {
    return !Native.autocommit(requireOpen());
  }

  /// Fails as COMMIT would if a deferred foreign key constraint is violated.
  ///
  /// Sources: sqlite.org/c3ref/c_dbstatus_options.html, `SQLITE_DBSTATUS_DEFERRED_FKS`.
  ///
  /// @throws SqliteException a [constraint violation][SqliteException#isConstraint]
  public void checkDeferredForeignKeys() {
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment violations = memory.allocate(JAVA_INT);
      check(
          Native.status(
              requireOpen(), DBSTATUS_DEFERRED_FKS, violations, memory.allocate(JAVA_INT)));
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
    return currentExecutionId;
  }

  /// Returns the sequence number of the most recently started execution.
  public long lastExecutionId() {
    return lastExecutionId;
  }

  /// Sets the listener for failed executions; null removes it.
  public void onFailure(@Nullable FailureListener listener) {
    failureListener = listener;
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
    corruptionListener = listener;
  }

  // Control.

  /// Until [#clearAbort], statements that are interrupted fail with `reason` in their message. Safe
  /// to call from any thread.
  public void explainAbort(String reason) {
    abortReason = reason;
  }

  /// Until [#clearAbort], a statement fails as interrupted when it creates a large value. SQLite
  /// checks for interruption only in loops, and can allocate gigabytes for one row in between. Call
  /// [#explainAbort] first. Safe to call from any thread, because SQLite only reads the limit.
  public void denyLargeValues() {
    synchronized (handleLock) {
      if (handle != 0 && replacedValueLimit == 0) {
        replacedValueLimit = Native.limit(handle, Limit.VALUE_BYTES.code, ABORTED_VALUE_BYTES_MAX);
      }
    }
  }

  /// Reverts [#explainAbort] and [#denyLargeValues].
  public void clearAbort() {
    abortReason = null;
    synchronized (handleLock) {
      if (replacedValueLimit != 0) {
        limit(Limit.VALUE_BYTES, replacedValueLimit);
      }
    }
  }

  /// Limits each value to an equal share of `bytes` for every function call and concatenation in its
  /// statement, which otherwise fails as interrupted. 0 removes the budget.
  public void setValueBudget(int bytes) {
    valueBudget = bytes;
  }

  int valueBudget() {
    return valueBudget;
  }

  /// Returns the argument for [#restoreValueLimit], or 0 if the limit was already as low.
  int lowerValueLimit(int bytes) {
    synchronized (handleLock) {
      boolean isHigher = Native.limit(handle, Limit.VALUE_BYTES.code, -1) > bytes;
      return isHigher && replacedValueLimit == 0
          ? Native.limit(handle, Limit.VALUE_BYTES.code, bytes)
          : 0;
    }
  }

  void restoreValueLimit(int bytes) {
    synchronized (handleLock) {
      if (replacedValueLimit == 0) {
        Native.limit(handle, Limit.VALUE_BYTES.code, bytes);
      } else {
        replacedValueLimit = bytes; // for [#clearAbort]
      }
    }
  }

  /// Polls `condition` while statements run and interrupts them once it is true; null removes the
  /// condition. The condition must not use the connection. For a deadline, pass `() ->
  /// System.nanoTime() - deadlineNanos > 0`.
  public void stopWhen(@Nullable BooleanSupplier condition) {
    Native.progressHandler(
        requireOpen(), INSTRUCTIONS_PER_STOP_CHECK, upcalls().stopWhen(condition));
  }

  /// Runs a statement with the [#stopWhen] condition disabled. SQLite counts a prepared statement's
  /// instructions across all its executions and may poll the condition after the work is done, so a
  /// successful BEGIN or COMMIT could otherwise be reported as interrupted.
  public void runUninterruptibly(Statement statement) {
    upcalls().setUninterruptible(true);
    try {
      statement.run();
    } finally {
      upcalls().setUninterruptible(false);
    }
  }

  /// Sets how long to wait for another connection's lock before failing as busy. The default is
  /// zero.
  public void busyTimeout(Duration timeout) {
    int millis = Math.clamp(timeout.toMillis(), 0, Integer.MAX_VALUE);
    check(Native.busyTimeout(requireOpen(), millis));
  }

  /// Sets the authorizer for all statements compiled from now on; null removes it.
  public void authorizer(@Nullable Authorizer authorizer) {
    check(Native.setAuthorizer(requireOpen(), upcalls().authorizer(authorizer)));
  }

  /// Calls `listener` after each commit on this connection with the number of frames in the
  /// write-ahead log. This disables SQLite's automatic checkpoints, so the caller must run them.
  /// The listener runs inside the commit, on its thread, and must not use the connection.
  ///
  /// Sources: sqlite.org/c3ref/wal_hook.html.
  public void afterCommit(IntConsumer listener) {
    Native.walHook(requireOpen(), upcalls().afterCommit(listener));
  }

  /// Sets a limit and returns its previous value.
  public int limit(Limit limit, int value) {
    synchronized (handleLock) {
      if (limit == Limit.VALUE_BYTES) {
        replacedValueLimit = 0;
      }
      return Native.limit(requireOpen(), limit.code, value);
    }
  }

  public void set(Setting setting, boolean on) {
    check(Native.dbConfig(requireOpen(), setting.code, on ? 1 : 0));
  }

  /// Returns the declared collation of a column, such as `BINARY`.
  ///
  /// @throws SqliteException if there is no such column
  public String collation(String table, String column) {
    long db = requireOpen();
    try (Arena text = Arena.ofConfined()) {
      MemorySegment out = text.allocate(JAVA_LONG);
      check(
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
    int bits = 0;
    for (FunctionFlag flag : flags) {
      bits |= flag.bit;
    }
    ScalarUpcall upcall = ScalarUpcall.of(function, upcallFailures);
    upcallTargets.add(upcall);
    try (Arena text = Arena.ofConfined()) {
      MemorySegment utf8 = text.allocateFrom(name, StandardCharsets.UTF_8);
      check(Native.createFunction(requireOpen(), utf8, argumentCount, bits, upcall.stub));
    }
  }

  /// Registers or replaces an aggregate function without side effects that accepts any number of
  /// arguments.
  public void createAggregate(String name, AggregateFunction function) {
    AggregateUpcall upcall = AggregateUpcall.of(function, upcallFailures);
    upcallTargets.add(upcall);
    try (Arena text = Arena.ofConfined()) {
      MemorySegment utf8 = text.allocateFrom(name, StandardCharsets.UTF_8);
      check(Native.createAggregate(requireOpen(), utf8, FunctionFlag.INNOCUOUS.bit, upcall));
    }
  }

  /// Registers or replaces a collation.
  ///
  /// @param order a total order of all strings; it must not throw
  public void createCollation(String name, Comparator<String> order) {
    CollationUpcall upcall = CollationUpcall.of(order);
    upcallTargets.add(upcall);
    try (Arena text = Arena.ofConfined()) {
      MemorySegment utf8 = text.allocateFrom(name, StandardCharsets.UTF_8);
      check(Native.createCollation(requireOpen(), utf8, upcall.stub));
    }
  }

  /// Registers or replaces a table-valued function, such as [GenerateSeries].
  public void createTableFunction(String name, TableFunction function) {
    TableModule module = TableModule.of(function, upcallFailures);
    upcallTargets.add(module);
    try (Arena text = Arena.ofConfined()) {
      MemorySegment utf8 = text.allocateFrom(name, StandardCharsets.UTF_8);
      check(Native.createModule(requireOpen(), utf8, module.struct));
    }
  }

  // Serialization, backup and checkpoints.

  /// Returns the main database in file format. Call it outside a transaction.
  public byte[] serialize() {
    return serialized("main", image -> image.toArray(JAVA_BYTE));
  }

  /// Returns an image of `main` or of an attached database, which other connections can [#attach].
  /// Call it outside a transaction.
  public DatabaseImage image(String schema) {
    return serialized(schema, DatabaseImage::new);
  }

  private <T> T serialized(String schema, Function<MemorySegment, T> copy) {
    long db = requireOpen();
    try (Arena out = Arena.ofConfined()) {
      MemorySegment size = out.allocate(JAVA_LONG);
      long image = Native.serialize(db, out.allocateFrom(schema), size);
      long bytes = size.get(JAVA_LONG, 0);
      if (image == 0 && bytes != 0) {
        throw failure(ResultCode.NOMEM);
      }
      try {
        return copy.apply(Native.MEMORY.asSlice(image, bytes));
      } finally {
        Native.free(image);
      }
    }
  }

  /// Replaces the main database with an in-memory database that has this content. The previous
  /// database file, if any, is not modified. No statement may be running. An image of a database in
  /// WAL mode is unreadable, so leave WAL mode before serializing.
  public void deserialize(byte[] image) {
    long db = requireOpen();
    // Allocate at least one byte: an empty database has an empty image, but SQLite requires a
    // pointer.
    long copy = Native.malloc(Math.max(image.length, 1));
    if (copy == 0) {
      throw failure(ResultCode.NOMEM);
    }
    MemorySegment.copy(image, 0, Native.MEMORY, JAVA_BYTE, copy, image.length);
    try (Arena text = Arena.ofConfined()) { // SQLite frees the copy even when it fails
      MemorySegment schema = text.allocateFrom("main");
      check(Native.deserialize(db, schema, copy, image.length, DESERIALIZE_OWNED));
    }
  }

  /// Attaches an image as a read-only database, without copying it. It replaces any image already
  /// attached under this name; attaching the same image again does nothing.
  ///
  /// This also works inside a transaction, unless the transaction has read the previous image. The
  /// [#authorizer] must allow `ATTACH`.
  ///
  /// @param schema an identifier that needs no quoting
  public void attach(String schema, DatabaseImage image) {
    long db = requireOpen();
    if (images.get(schema) == image) {
      return;
    }
    if (!images.containsKey(schema)) {
      exec("ATTACH ':memory:' AS " + schema);
      images.put(schema, null);
    }
    try (Arena text = Arena.ofConfined()) {
      check(
          Native.deserialize(
              db,
              text.allocateFrom(schema),
              image.bytes.address(),
              image.byteSize(),
              DESERIALIZE_READONLY));
    }
    images.put(schema, image); // the reference keeps the image's memory alive
    exec("PRAGMA " + schema + ".mmap_size = " + image.byteSize()); // avoids copying its pages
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
    long db = requireOpen();
    try (Arena text = Arena.ofConfined()) {
      long copy = Native.backupInit(source.requireOpen(), db, text.allocateFrom("main"));
      if (copy == 0) {
        throw failure(ResultCode.ERROR);
      }
      int result;
      try {
        do {
          result = Native.backupStep(copy, PAGES_PER_STEP);
          pagesLeft.accept(Native.backupRemaining(copy));
        } while (result == ResultCode.OK);
      } finally {
        Native.backupFinish(copy); // rolls back an incomplete copy
      }
      if (result != ResultCode.DONE) {
        throw failure(result);
      }
    }
  }

  /// Checkpoints the write-ahead logs of all attached databases.
  public Checkpoint checkpoint(Checkpoint.Mode mode) {
    long db = requireOpen();
    try (Arena out = Arena.ofConfined()) {
      MemorySegment log = out.allocate(JAVA_INT);
      MemorySegment copied = out.allocate(JAVA_INT);
      int result = Native.checkpoint(db, mode.code, log, copied);
      boolean busy = (result & 0xFF) == ResultCode.BUSY;
      if (!busy) {
        check(result);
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
      int result = Native.sync(requireOpen(), out.allocate(JAVA_LONG));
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
    long db;
    synchronized (handleLock) {
      db = handle;
      handle = 0;
    }
    if (db == 0) {
      return;
    }
    caches.forEach(StatementCache::clear);
    List.copyOf(statements).forEach(Statement::free);
    Native.close(db);
    upcallTargets.forEach(
        UpcallTarget::release); // only after closing: SQLite held pointers to their stubs
    images.clear();
  }

  // Internal methods used by Statement.

  /// The errno for "Read-only file system" on Linux and macOS.
  private static final int EROFS = 30;

  long beginExecution() {
    return currentExecutionId != 0 ? currentExecutionId : ++lastExecutionId;
  }

  /// @return the previously current execution
  long enterExecution(long executionId) {
    long outer = currentExecutionId;
    currentExecutionId = executionId;
    return outer;
  }

  void failed(long executionId, boolean mayWrite) {
    FailureListener listener = failureListener;
    if (listener != null) {
      listener.failed(executionId, mayWrite);
    }
  }

  /// Creates an exception with SQLite's error message. If a callback threw an `Error`, throws that
  /// instead.
  SqliteException failure(int result) {
    Throwable thrown = upcallFailures.take();
    if (thrown instanceof Error error) {
      throw error;
    }
    long db = requireOpen();
    if ((result & 0xFF) == ResultCode.IOERR && Native.systemErrno(db) == EROFS) {
      // The kernel has remounted the file system read-only, for example after a disk error. SQLite
      // would only report the write or sync that happened to fail.
      return new SqliteException(
          ResultCode.READONLY, "the disk has become read-only", SqliteException.NO_OFFSET, thrown);
    }
    String reason = abortReason;
    if (reason != null && (result == ResultCode.INTERRUPT || result == ResultCode.TOOBIG)) {
      return new SqliteException(
          ResultCode.INTERRUPT, "interrupted: " + reason, SqliteException.NO_OFFSET, thrown);
    }
    boolean hasDetailedMessage =
        (result & 0xFF) != ResultCode.MISUSE && (result & 0xFF) != ResultCode.NOMEM;
    String message = hasDetailedMessage ? Native.errorMessage(db) : Native.errorText(result);
    var failure = new SqliteException(result, message, Native.errorOffset(db), thrown);
    if (corruptionListener != null && failure.isCorruption()) {
      corruptionListener.accept(failure);
    }
    return failure;
  }

  /// Decodes UTF-8 text. Only long texts need a temporary byte array.
  String text(long pointer, int length) {
    if (length > SCRATCH_BYTES) {
      return new String(Native.copy(pointer, length), StandardCharsets.UTF_8);
    }
    MemorySegment.copy(Native.MEMORY, JAVA_BYTE, pointer, scratch, 0, length);
    return new String(scratch, 0, length, StandardCharsets.UTF_8);
  }

  /// Returns a cache that is cleared when this connection closes.
  StatementCache newCache(int countMax, long guaranteedBytes, long bytesMax) {
    caches.add(new StatementCache(countMax, guaranteedBytes, bytesMax));
    return caches.getLast();
  }

  void release(StatementCache unused) {
    unused.clear();
    caches.remove(unused);
  }

  void returnToCache(Statement statement) {
    cache.put(statement.sql(), statement);
    cache.trim();
  }

  void countBinding(int bytes) {
    boundBytes += bytes < LARGE_BINDING_BYTES ? 0 : bytes;
  }

  /// Returns the total size of the large values that have ever been bound.
  long boundBytes() {
    return boundBytes;
  }

  void release(Statement statement) {
    statements.remove(statement);
  }

  private Statement prepareOne(String sql, boolean cacheable) {
    Statement statement = compile(sql, cacheable);
    if (statement == null) {
      throw misuse("No statement provided");
    }
    if (!statement.tail().isEmpty()) {
      statement.free();
      throw misuse("Multiple statements provided");
    }
    return statement;
  }

  private @Nullable Statement compile(String sql, boolean cacheable) {
    long db = requireOpen();
    requirePlatformThread();
    requireNoNul(sql);
    byte[] utf8 = sql.getBytes(StandardCharsets.UTF_8);
    int start = SqlTail.nextStatement(utf8, 0);
    if (start == utf8.length) {
      return null;
    }
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment text = memory.allocate(utf8.length + 1L);
      MemorySegment.copy(utf8, 0, text, JAVA_BYTE, 0, utf8.length);
      MemorySegment out = memory.allocate(JAVA_LONG, 2);
      MemorySegment outTail = out.asSlice(Long.BYTES);
      int flags = cacheable ? PREPARE_PERSISTENT : 0;
      check(Native.prepare(db, text, flags, out, outTail));
      int end = (int) (outTail.get(JAVA_LONG, 0) - text.address());
      int next = SqlTail.nextStatement(utf8, end);
      String tail = new String(utf8, next, utf8.length - next, StandardCharsets.UTF_8);
      String statementSql = tail.isEmpty() ? sql : new String(utf8, 0, end, StandardCharsets.UTF_8);
      var statement = new Statement(this, out.get(JAVA_LONG, 0), statementSql, tail, cacheable);
      statements.add(statement);
      return statement;
    }
  }

  /// SQLite stops reading at a NUL, so the SQL that was checked could differ from the SQL that
  /// runs.
  private static void requireNoNul(String sql) {
    if (sql.indexOf('\0') >= 0) {
      throw misuse("SQL contains a NUL character");
    }
  }

  private static SqliteException misuse(String message) {
    return new SqliteException(ResultCode.MISUSE, message, SqliteException.NO_OFFSET, null);
  }

  private static void requirePlatformThread() {
    if (Thread.currentThread().isVirtual()) {
      throw new IllegalStateException(
          "SQLite must be called from a platform thread; a virtual thread would pin its carrier");
    }
  }

  private ConnectionUpcalls upcalls() {
    ConnectionUpcalls current = upcalls;
    if (current == null) {
      current = ConnectionUpcalls.of(upcallFailures);
      upcallTargets.add(current);
      upcalls = current;
    }
    return current;
  }

  private void check(int result) {
    if (result != ResultCode.OK) {
      throw failure(result);
    }
  }

  private long requireOpen() {
    long db = handle;
    if (db == 0) {
      throw new IllegalStateException("the connection is closed");
    }
    return db;
  }
}

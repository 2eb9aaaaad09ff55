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
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// A connection to one SQLite database.
///
/// Used by one platform thread at a time; handing it over needs a happens-before edge. Only
/// [#interrupt] may be called from another thread. A virtual thread is refused, since a native call
/// holds on to its carrier for as long as a query runs.
///
/// Every failure of SQLite is a [SqliteException]; the use of a closed connection is a mistake of
/// the caller, `IllegalStateException`.
public final class Connection implements AutoCloseable {
  /// Statements kept for [#cached] while nobody uses them; beyond it the least recently used one
  /// is freed. A kept statement costs some kilobytes, compiling one again about ten microseconds.
  public static final int STATEMENTS_KEPT_MAX = 128;

  /// Characters of a statement that [#cached] keeps; it would hold on to its text as well.
  private static final int KEPT_SQL_CHARS_MAX = 16 * 1024;

  /// Instructions of SQLite's machine between two questions to [#stopWhen]: about ten
  /// microseconds.
  public static final int INSTRUCTIONS_PER_STOP_CHECK = 1_000;

  /// Copied by [#replaceBy] between two reports: some megabytes.
  private static final int PAGES_PER_STEP = 1_024;

  /// The longest text read without an allocation of its own bytes.
  private static final int SCRATCH_BYTES = 8 * 1024;

  // sqlite.org/c3ref/c_open_autoproxy.html: no mutex, as one thread at a time is our rule;
  // failures come with their extended code.
  private static final int OPEN_URI = 0x40;
  private static final int OPEN_NOMUTEX = 0x8000;
  private static final int OPEN_EXTENDED_CODES = 0x200_0000;
  private static final int PREPARE_PERSISTENT = 1;
  private static final int DEFERRED_REFERENCES = 10;
  private static final int CONSTRAINT_REFERENCE = ResultCode.CONSTRAINT | 3 << 8;

  // sqlite.org/c3ref/c_deserialize_freeonclose.html: SQLite owns the memory and may enlarge it.
  private static final int DESERIALIZE_OWNED = 1 | 2;
  private static final int DESERIALIZE_READONLY = 4;

  private final Object handleLock = new Object();
  private final List<Callee> callees = new ArrayList<>();
  private final UpcallFailures upcallFailures = new UpcallFailures();
  private final Set<Statement> statements = Collections.newSetFromMap(new IdentityHashMap<>());
  private final StatementCache cache = new StatementCache(STATEMENTS_KEPT_MAX);
  private final Map<String, @Nullable DatabaseImage> images = new HashMap<>();
  private final byte[] scratch = new byte[SCRATCH_BYTES];
  private @Nullable ConnectionUpcalls upcalls;
  private long schemaVersion = -1;
  private @Nullable FailedRuns failedRuns;
  private long runs;
  private long run;

  // Written under `handleLock`, so that an interrupt never meets a freed connection.
  private long handle;

  private Connection(long handle) {
    this.handle = handle;
  }

  /// Opens a database file.
  ///
  /// @throws SqliteUnavailableException if there is no SQLite to open it with
  public static Connection open(Path file, OpenMode mode) {
    // An absolute path is neither ":memory:" nor a "file:" URI, whatever it is called.
    return open(file.toAbsolutePath().toString(), mode.flags);
  }

  /// Opens a database file that nobody writes meanwhile: only reads, takes no locks, and makes
  /// no files beside it. What stands in a write-ahead log or a journal beside it is not seen.
  public static Connection openImmutable(Path file) {
    String path =
        file.toAbsolutePath()
            .toString()
            .replace("%", "%25")
            .replace("?", "%3f")
            .replace("#", "%23");
    return open("file:" + path + "?immutable=1", OpenMode.READ_ONLY.flags | OPEN_URI);
  }

  /// Opens a new empty database that lives in memory and ends with the connection.
  public static Connection openMemory() {
    return open(":memory:", OpenMode.READ_WRITE_CREATE.flags);
  }

  private static Connection open(String name, int mode) {
    requirePlatformThread();
    SqliteLibrary.load(); // here a missing library is an exception, in `Native` a broken class
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment out = arena.allocate(JAVA_LONG);
      int flags = mode | OPEN_NOMUTEX | OPEN_EXTENDED_CODES;
      int result = Native.open(arena.allocateFrom(name), out, flags);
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

  /// Compiles exactly one statement; space, comments and semicolons around it are fine.
  ///
  /// @throws SqliteException also, as [ResultCode#MISUSE], if there is none or more than one
  public Statement prepare(String sql) {
    return prepareOne(sql, false);
  }

  /// Compiles the first statement of `sql` and leaves the rest as its [Statement#tail]; null if
  /// there is none.
  public @Nullable Statement prepareFirst(String sql) {
    return compile(sql, false);
  }

  /// As [#prepare], but [Statement#close] keeps the compiled statement for the next time this
  /// SQL is asked for, unless it is long. For SQL that recurs, not for SQL with values in its
  /// text.
  public Statement cached(String sql) {
    open();
    requirePlatformThread();
    Statement waiting = cache.take(sql);
    return waiting != null ? waiting.lend() : prepareOne(sql, sql.length() <= KEPT_SQL_CHARS_MAX);
  }

  /// Compiles `sql` in the place of a statement that has not run, which is freed. To whoever uses
  /// it, it is the former: it has its text, under which [#cached] keeps it.
  public Statement instead(Statement former, String sql) {
    try {
      Statement made = prepareOne(sql, former.isKept());
      made.standFor(former);
      return made;
    } finally {
      free(former);
    }
  }

  /// Frees the statements that are kept, to have them compiled anew.
  public void forgetStatements() {
    cache.takeAll().forEach(this::free);
  }

  /// Takes notice if another connection has changed the schema. SQLite itself does so when a
  /// statement runs: one that was only compiled has the columns of before. Within a transaction
  /// the schema then stays as it is.
  ///
  /// Sources: sqlite.org/pragma.html#pragma_schema_version.
  public void refreshSchema() {
    long version;
    try (Statement row = cached("PRAGMA schema_version")) {
      row.step();
      version = row.columnLong(0);
    }
    if (version != schemaVersion) {
      forgetStatements();
      try (Statement any = prepare("SELECT 1 FROM sqlite_schema LIMIT 1")) {
        any.step(); // finds that it is outdated, and has the schema read
      }
      schemaVersion = version;
    }
  }

  /// Runs any number of statements without parameters, and ignores rows.
  ///
  /// @throws SqliteException if one failed; those before it have run
  public void exec(String sql) {
    long db = open();
    requirePlatformThread();
    requireNoNul(sql);
    try (Arena text = Arena.ofConfined()) {
      check(Native.exec(db, text.allocateFrom(sql, StandardCharsets.UTF_8)));
    }
  }

  // Counters and state.

  /// Rows changed by the last `INSERT`, `UPDATE` or `DELETE`, without those of its triggers.
  public long changes() {
    return Native.changes(open());
  }

  /// Rows changed since the connection was opened, those of triggers included.
  public long totalChanges() {
    return Native.totalChanges(open());
  }

  /// What `last_insert_rowid()` gives.
  public long lastInsertRowid() {
    return Native.lastInsertRowid(open());
  }

  /// Has `last_insert_rowid()` give `rowid` until a row is inserted.
  public void lastInsertRowid(long rowid) {
    Native.setLastInsertRowid(open(), rowid);
  }

  /// True between `BEGIN` or `SAVEPOINT` and the end of that transaction, also if an error
  /// ended it.
  public boolean inTransaction() {
    return !Native.autocommit(open());
  }

  /// Fails as COMMIT would if a row refers to one that is not there.
  ///
  /// Sources: sqlite.org/c3ref/c_dbstatus_options.html, `SQLITE_DBSTATUS_DEFERRED_FKS`.
  ///
  /// @throws SqliteException as a [constraint][SqliteException#isConstraint]
  public void requireReferences() {
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment broken = memory.allocate(JAVA_INT);
      check(Native.status(open(), DEFERRED_REFERENCES, broken, memory.allocate(JAVA_INT)));
      if (broken.get(JAVA_INT, 0) != 0) {
        throw new SqliteException(
            CONSTRAINT_REFERENCE, "FOREIGN KEY constraint failed", SqliteException.NO_OFFSET, null);
      }
    }
  }

  /// Counts the runs of statements: the one that SQLite is in now, also from within a function
  /// that it calls, whose own statements are part of it; 0 outside of any.
  public long run() {
    return run;
  }

  /// The last run that was begun.
  public long lastRun() {
    return runs;
  }

  /// Has `told` hear of runs that fail; null ends that.
  public void onFailure(@Nullable FailedRuns told) {
    failedRuns = told;
  }

  /// Hears of a run that has failed, before its caller does. What it wrote is undone by then, or
  /// the whole transaction, or nothing, as the conflict clause says. Must run no SQL.
  @FunctionalInterface
  public interface FailedRuns {
    /// @param mayWrite whether the statement is one that writes
    void failed(long run, boolean mayWrite);
  }

  // Control.

  /// Ends what is running with [SqliteException#isInterrupted]; does nothing if nothing is
  /// running or the connection is closed. From any thread. To stop also what has not begun yet,
  /// use [#stopWhen].
  public void interrupt() {
    synchronized (handleLock) {
      if (handle != 0) {
        Native.interrupt(handle);
      }
    }
  }

  /// Asks `condition` now and then while statements run, and interrupts them once it is true;
  /// null asks no more. The condition must not use the connection. A deadline is
  /// `() -> System.nanoTime() - deadlineNanos > 0`.
  public void stopWhen(@Nullable BooleanSupplier condition) {
    Native.progressHandler(open(), INSTRUCTIONS_PER_STOP_CHECK, upcalls().stopWhen(condition));
  }

  /// Runs a statement that [#stopWhen] does not end. SQLite counts the instructions of a prepared
  /// statement over all its runs, and asks also when one has done its work: a transaction that
  /// has begun, or is committed, would be reported as interrupted.
  public void steadily(Statement statement) {
    upcalls().steady(true);
    try {
      statement.run();
    } finally {
      upcalls().steady(false);
    }
  }

  /// How long to wait for a lock of another connection before failing as busy; zero at first.
  public void busyTimeout(Duration timeout) {
    int millis = Math.clamp(timeout.toMillis(), 0, Integer.MAX_VALUE);
    check(Native.busyTimeout(open(), millis));
  }

  /// Has `authorizer` judge all statements compiled from now on; null ends that.
  public void authorizer(@Nullable Authorizer authorizer) {
    check(Native.setAuthorizer(open(), upcalls().authorizer(authorizer)));
  }

  /// Has `told` hear after each commit of this connection how many frames the write-ahead log
  /// then has, and ends the checkpoints that SQLite makes by itself: from now on they are the
  /// caller's to make. Called within the commit, on its thread; must not use the connection.
  ///
  /// Sources: sqlite.org/c3ref/wal_hook.html.
  public void afterCommit(IntConsumer told) {
    Native.walHook(open(), upcalls().afterCommit(told));
  }

  /// Lowers or raises a limit and returns what it was.
  public int limit(Limit limit, int value) {
    return Native.limit(open(), limit.code, value);
  }

  public void set(Setting setting, boolean on) {
    check(Native.dbConfig(open(), setting.code, on ? 1 : 0));
  }

  /// The collation that the definition of a column gives it, as `BINARY`.
  ///
  /// @throws SqliteException if there is no such column
  public String collation(String table, String column) {
    long db = open();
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

  /// Adds or replaces a function of SQL. What it takes is freed with the connection, not before.
  ///
  /// @param argumentCount 0 to 127, or -1 for any number
  public void createFunction(
      String name, int argumentCount, Set<FunctionFlag> flags, ScalarFunction function) {
    int bits = 0;
    for (FunctionFlag flag : flags) {
      bits |= flag.bit;
    }
    ScalarUpcall upcall = ScalarUpcall.of(function, upcallFailures);
    callees.add(upcall);
    try (Arena text = Arena.ofConfined()) {
      MemorySegment utf8 = text.allocateFrom(name, StandardCharsets.UTF_8);
      check(Native.createFunction(open(), utf8, argumentCount, bits, upcall.stub));
    }
  }

  /// Adds or replaces a table of SQL whose rows Java computes, such as [GenerateSeries].
  public void createTableFunction(String name, TableFunction function) {
    TableModule module = TableModule.of(function, upcallFailures);
    callees.add(module);
    try (Arena text = Arena.ofConfined()) {
      MemorySegment utf8 = text.allocateFrom(name, StandardCharsets.UTF_8);
      check(Native.createModule(open(), utf8, module.struct));
    }
  }

  // The file.

  /// The whole main database as the bytes of its file. Call it outside of transactions.
  public byte[] serialize() {
    return serialized("main", image -> image.toArray(JAVA_BYTE));
  }

  /// A database as others can [#attach] it: `main`, or what is attached under this name. Call it
  /// outside of transactions.
  public DatabaseImage image(String schema) {
    return serialized(schema, DatabaseImage::new);
  }

  private <T> T serialized(String schema, Function<MemorySegment, T> copy) {
    long db = open();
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

  /// Replaces the main database by one in memory with this content; a file it had is untouched.
  /// No statement may be under way. An image of a database in WAL mode cannot be read: leave that
  /// mode before it is taken.
  public void deserialize(byte[] image) {
    long db = open();
    // One byte at least: an empty database has an empty image, and SQLite wants a pointer.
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

  /// Attaches a database that is read where it is in memory, and that nobody can write. It takes
  /// the place of one that was attached so under this name, and does nothing if it is that one.
  ///
  /// This can be done within a transaction too, unless that has read the former one. An
  /// [#authorizer] must let `ATTACH` pass.
  ///
  /// @param schema a plain name
  public void attach(String schema, DatabaseImage image) {
    long db = open();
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
    images.put(schema, image); // which keeps its memory from being given back
    exec("PRAGMA " + schema + ".mmap_size = " + image.byteSize()); // no copies of its pages
  }

  /// Gives the main database the content of another one, in one transaction: other connections,
  /// and whoever comes after a crash, see the former or the new as a whole. No transaction may be
  /// under way on either, and nobody may write to the other meanwhile.
  ///
  /// Sources: sqlite.org/backup.html.
  ///
  /// @param pagesLeft is told now and then how many there are to copy
  /// @throws SqliteException also, as [ResultCode#READONLY], if this database has a write-ahead
  ///     log and pages of another size
  public void replaceBy(Connection other, IntConsumer pagesLeft) {
    long db = open();
    try (Arena text = Arena.ofConfined()) {
      long copy = Native.beginCopy(other.open(), db, text.allocateFrom("main"));
      if (copy == 0) {
        throw failure(ResultCode.ERROR);
      }
      int result;
      try {
        do {
          result = Native.copyPages(copy, PAGES_PER_STEP);
          pagesLeft.accept(Native.pagesLeft(copy));
        } while (result == ResultCode.OK);
      } finally {
        Native.endCopy(copy); // undoes what is not complete
      }
      if (result != ResultCode.DONE) {
        throw failure(result);
      }
    }
  }

  /// Moves the write-ahead log of all attached databases into their files.
  public Checkpoint checkpoint(Checkpoint.Mode mode) {
    long db = open();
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

  /// Waits until the disk has what checkpoints have copied into the main database's file. They do
  /// so themselves only when they have come to the end of the log.
  ///
  /// Java's own files cannot do it: to close one would end the process's locks on the database.
  public void sync() {
    try (Arena out = Arena.ofConfined()) {
      int result = Native.sync(open(), out.allocate(JAVA_LONG));
      if (result != ResultCode.OK) {
        throw new SqliteException(
            result, Native.errorText(result), SqliteException.NO_OFFSET, null);
      }
    }
  }

  /// Frees all statements and the connection; an open transaction is rolled back.
  @Override
  public void close() {
    if (upcallFailures.inside()) {
      throw new IllegalStateException("close from within a function called by SQLite");
    }
    long db;
    synchronized (handleLock) {
      db = handle;
      handle = 0;
    }
    if (db == 0) {
      return;
    }
    for (Statement statement : List.copyOf(statements)) {
      statement.discard();
    }
    statements.clear();
    Native.close(db);
    callees.forEach(Callee::release); // only now: SQLite held the addresses of their code
    images.clear();
  }

  // For statements.

  /// "Read-only file system", on Linux and macOS.
  private static final int EROFS = 30;

  long beginRun() {
    return run != 0 ? run : ++runs;
  }

  /// @return the run that SQLite was in before
  long enter(long entered) {
    long outer = run;
    run = entered;
    return outer;
  }

  void failed(long failedRun, boolean mayWrite) {
    FailedRuns told = failedRuns;
    if (told != null) {
      told.failed(failedRun, mayWrite);
    }
  }

  /// A failure with what SQLite says about it. An `Error` from a callback is thrown instead.
  SqliteException failure(int result) {
    Throwable thrown = upcallFailures.take();
    if (thrown instanceof Error error) {
      throw error;
    }
    long db = open();
    if ((result & 0xFF) == ResultCode.IOERR && Native.systemErrno(db) == EROFS) {
      // Of a file system that the kernel has made read-only under us, as after an error of
      // the disk. SQLite speaks of whichever write or sync found out.
      return new SqliteException(
          ResultCode.READONLY, "the disk has become read-only", SqliteException.NO_OFFSET, thrown);
    }
    boolean told = (result & 0xFF) != ResultCode.MISUSE && (result & 0xFF) != ResultCode.NOMEM;
    String message = told ? Native.errorMessage(db) : Native.errorText(result);
    return new SqliteException(result, message, Native.errorOffset(db), thrown);
  }

  /// Reads UTF-8 text; the bytes take no allocation unless they are many.
  String text(long pointer, int length) {
    if (length > SCRATCH_BYTES) {
      return new String(Native.copy(pointer, length), StandardCharsets.UTF_8);
    }
    MemorySegment.copy(Native.MEMORY, JAVA_BYTE, pointer, scratch, 0, length);
    return new String(scratch, 0, length, StandardCharsets.UTF_8);
  }

  void giveBack(Statement statement) {
    Statement surplus = cache.put(statement);
    if (surplus != null) {
      free(surplus);
    }
  }

  private void free(Statement statement) {
    release(statement);
    statement.discard();
  }

  void release(Statement statement) {
    statements.remove(statement);
  }

  private Statement prepareOne(String sql, boolean keep) {
    Statement statement = compile(sql, keep);
    if (statement == null) {
      throw misuse("No statement provided");
    }
    if (!statement.tail().isEmpty()) {
      free(statement);
      throw misuse("Multiple statements provided");
    }
    return statement;
  }

  private @Nullable Statement compile(String sql, boolean keep) {
    long db = open();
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
      int flags = keep ? PREPARE_PERSISTENT : 0;
      check(Native.prepare(db, text, flags, out, outTail));
      int end = (int) (outTail.get(JAVA_LONG, 0) - text.address());
      int next = SqlTail.nextStatement(utf8, end);
      String tail = new String(utf8, next, utf8.length - next, StandardCharsets.UTF_8);
      String own = tail.isEmpty() ? sql : new String(utf8, 0, end, StandardCharsets.UTF_8);
      var statement = new Statement(this, out.get(JAVA_LONG, 0), own, tail, keep);
      statements.add(statement);
      return statement;
    }
  }

  /// SQLite would stop reading there, so that what is checked and what runs could differ.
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
      throw new IllegalStateException("SQLite on a virtual thread would pin its carrier");
    }
  }

  private ConnectionUpcalls upcalls() {
    ConnectionUpcalls made = upcalls;
    if (made == null) {
      made = ConnectionUpcalls.of(upcallFailures);
      callees.add(made);
      upcalls = made;
    }
    return made;
  }

  private void check(int result) {
    if (result != ResultCode.OK) {
      throw failure(result);
    }
  }

  private long open() {
    long db = handle;
    if (db == 0) {
      throw new IllegalStateException("the connection is closed");
    }
    return db;
  }
}

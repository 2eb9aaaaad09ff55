package dev.verdigris.sqlite;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Bindings for the SQLite C API. Each function has one entry in the table and one typed method
/// below it.
///
/// An entry gives the exported symbol without its `sqlite3_` prefix and the function's index in
/// `sqlite3_api_routines` (`sqlite3ext.h`); [SqliteLibrary] resolves it by either. SQLite only
/// appends to that structure, so the indexes are stable.
///
/// Pointers are `long` values: handles are never dereferenced here, and a plain number needs no
/// liveness check. These methods validate nothing; [Connection] and [Statement] do.
///
/// *Critical* calls skip the thread state transition and may receive a Java array. They must be
/// short and must not block or call back into Java. They are therefore used only to read and write
/// single values, and arrays larger than [#CRITICAL_BYTES_MAX] use ordinary calls.
@SuppressWarnings("restricted")
final class Native {
  /// The maximum bytes copied in a critical call, which blocks garbage collection: about ten
  /// microseconds.
  static final int CRITICAL_BYTES_MAX = 64 * 1024;

  /// Tells SQLite to copy the bytes before the call returns.
  private static final long TRANSIENT = -1;

  private static final byte UTF8 = 1;
  private static final int STMTSTATUS_MEMUSED = 99;

  // From sqlite.org/c3ref/io_methods.html: the file control opcode that returns the file object,
  // the offset of `xSync` in its method table, and the normal sync flag.
  private static final int FILE_POINTER = 7;
  private static final int SYNC_OFFSET = 5 * Long.BYTES;
  private static final int SYNC_NORMAL = 2;

  /// `SQLITE_NULL`.
  static final int NULL_TYPE = 5;

  /// A segment that spans the whole address space, used to read memory owned by SQLite.
  static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  private static final SqliteLibrary LIBRARY = SqliteLibrary.load();

  // The database.
  private static final MemorySegment OPEN = link("open_v2", 135);
  private static final MemorySegment CLOSE = link("close_v2", 179);
  private static final MemorySegment EXEC = link("exec", 55);
  private static final MemorySegment BUSY_TIMEOUT = link("busy_timeout", 14);
  private static final MemorySegment CHANGES = link("changes64", 253);

  private static final MemorySegment LAST_ROWID = link("last_insert_rowid", 65);
  private static final MemorySegment SET_LAST_ROWID = link("set_last_insert_rowid", 216);
  private static final MemorySegment AUTOCOMMIT = link("get_autocommit", 60);
  private static final MemorySegment ERRMSG = link("errmsg", 53);
  private static final MemorySegment ERRSTR = link("errstr", 183);
  private static final MemorySegment ERROR_OFFSET = link("error_offset", 256);
  private static final MemorySegment SYSTEM_ERRNO = link("system_errno", 213);
  private static final MemorySegment DB_STATUS = link("db_status", 165);
  private static final MemorySegment LIMIT = link("limit", 151);
  private static final MemorySegment FREE = link("free", 58);
  private static final MemorySegment MALLOC = link("malloc64", 197);
  private static final MemorySegment SERIALIZE = link("serialize", 263);
  private static final MemorySegment DESERIALIZE = link("deserialize", 262);
  private static final MemorySegment CHECKPOINT = link("wal_checkpoint_v2", 191);
  private static final MemorySegment FILE_CONTROL = link("file_control", 127);
  private static final MemorySegment BACKUP_INIT = link("backup_init", 156);
  private static final MemorySegment BACKUP_STEP = link("backup_step", 159);
  private static final MemorySegment BACKUP_REMAINING = link("backup_remaining", 158);
  private static final MemorySegment BACKUP_FINISH = link("backup_finish", 155);
  private static final MemorySegment COLUMN_METADATA = link("table_column_metadata", 95);
  private static final MemorySegment DB_CONFIG = link("db_config", 163);
  private static final MemorySegment VFS_FIND = link("vfs_find", 141);
  private static final MemorySegment VFS_REGISTER = link("vfs_register", 142);

  // Statements.
  private static final MemorySegment PREPARE = link("prepare_v3", 217);
  private static final MemorySegment FINALIZE = link("finalize", 57);
  private static final MemorySegment STEP = link("step", 94);
  private static final MemorySegment RESET = link("reset", 77);
  private static final MemorySegment CLEAR_BINDINGS = link("clear_bindings", 118);
  private static final MemorySegment READONLY = link("stmt_readonly", 185);
  private static final MemorySegment STATEMENT_STATUS = link("stmt_status", 170);
  private static final MemorySegment IS_EXPLAIN = link("stmt_isexplain", 241);
  private static final MemorySegment EXPANDED_SQL = link("expanded_sql", 215);

  // Parameters.
  private static final MemorySegment PARAM_COUNT = link("bind_parameter_count", 7);

  private static final MemorySegment PARAM_INDEX = link("bind_parameter_index", 8);
  private static final MemorySegment BIND_NULL = link("bind_null", 6);
  private static final MemorySegment BIND_LONG = link("bind_int64", 5);
  private static final MemorySegment BIND_DOUBLE = link("bind_double", 3);
  private static final MemorySegment BIND_TEXT = link("bind_text64", 194);
  private static final MemorySegment BIND_BLOB = link("bind_blob64", 193);

  // Columns.
  private static final MemorySegment COLUMN_COUNT = link("column_count", 22);
  private static final MemorySegment COLUMN_TYPE = link("column_type", 38);
  private static final MemorySegment COLUMN_LONG = link("column_int64", 29);
  private static final MemorySegment COLUMN_DOUBLE = link("column_double", 27);
  private static final MemorySegment COLUMN_TEXT = link("column_text", 36);
  private static final MemorySegment COLUMN_BLOB = link("column_blob", 19);
  private static final MemorySegment COLUMN_BYTES = link("column_bytes", 20);
  private static final MemorySegment COLUMN_NAME = link("column_name", 30);
  private static final MemorySegment COLUMN_DATABASE = link("column_database_name", 23);
  private static final MemorySegment COLUMN_TABLE = link("column_table_name", 34);
  private static final MemorySegment COLUMN_ORIGIN = link("column_origin_name", 32);
  private static final MemorySegment COLUMN_DECLTYPE = link("column_decltype", 25);

  // Functions: their arguments and results.
  private static final MemorySegment CREATE_FUNCTION = link("create_function_v2", 162);
  private static final MemorySegment CREATE_WINDOW_FUNCTION = link("create_window_function", 239);
  private static final MemorySegment CREATE_COLLATION = link("create_collation", 43);
  private static final MemorySegment AGGREGATE_CONTEXT = link("aggregate_context", 0);
  private static final MemorySegment VALUE_TYPE = link("value_type", 113);
  private static final MemorySegment VALUE_LONG = link("value_int64", 107);
  private static final MemorySegment VALUE_DOUBLE = link("value_double", 105);
  private static final MemorySegment VALUE_TEXT = link("value_text", 109);
  private static final MemorySegment VALUE_BLOB = link("value_blob", 102);
  private static final MemorySegment VALUE_BYTES = link("value_bytes", 103);
  private static final MemorySegment RESULT_NULL = link("result_null", 84);
  private static final MemorySegment RESULT_LONG = link("result_int64", 83);
  private static final MemorySegment RESULT_DOUBLE = link("result_double", 79);
  private static final MemorySegment RESULT_VALUE = link("result_value", 89);
  private static final MemorySegment RESULT_TEXT = link("result_text64", 202);
  private static final MemorySegment RESULT_BLOB = link("result_blob64", 201);
  private static final MemorySegment RESULT_ERROR = link("result_error", 80);
  private static final MemorySegment RESULT_NOMEM = link("result_error_nomem", 137);

  // Callbacks and virtual tables.
  private static final MemorySegment PROGRESS = link("progress_handler", 75);
  private static final MemorySegment AUTHORIZER = link("set_authorizer", 91);
  private static final MemorySegment WAL_HOOK = link("wal_hook", 175);
  private static final MemorySegment CREATE_MODULE = link("create_module_v2", 119);
  private static final MemorySegment DECLARE_VTAB = link("declare_vtab", 50);
  private static final MemorySegment VTAB_CONFIG = link("vtab_config", 177);

  private Native() {}

  static long defaultVfs() {
    return Downcalls.words(VFS_FIND, 0L);
  }

  static void registerVfs(MemorySegment vfs) {
    Downcalls.words(VFS_REGISTER, vfs.address(), 0L);
  }

  static int open(MemorySegment path, MemorySegment outHandle, int flags, MemorySegment vfs) {
    return (int) Downcalls.words(OPEN, path.address(), outHandle.address(), flags, vfs.address());
  }

  static int close(long db) {
    return (int) Downcalls.words(CLOSE, db);
  }

  static int exec(long db, MemorySegment sql) {
    return (int) Downcalls.words(EXEC, db, sql.address(), 0L, 0L, 0L);
  }

  static int busyTimeout(long db, int millis) {
    return (int) Downcalls.words(BUSY_TIMEOUT, db, millis);
  }

  static long changes(long db) {
    return Downcalls.critical(CHANGES, db);
  }

  static long lastInsertRowid(long db) {
    return Downcalls.critical(LAST_ROWID, db);
  }

  static void setLastInsertRowid(long db, long rowid) {
    Downcalls.critical(SET_LAST_ROWID, db, rowid);
  }

  static boolean autocommit(long db) {
    return (int) Downcalls.critical(AUTOCOMMIT, db) != 0;
  }

  static String errorMessage(long db) {
    return requireString(Downcalls.words(ERRMSG, db));
  }

  static String errorText(int code) {
    return requireString(Downcalls.words(ERRSTR, code));
  }

  static int errorOffset(long db) {
    return (int) Downcalls.words(ERROR_OFFSET, db);
  }

  /// Returns the `errno` of the most recent failed system call.
  static int systemErrno(long db) {
    return (int) Downcalls.words(SYSTEM_ERRNO, db);
  }

  /// @param current receives an int
  /// @param highest receives an int
  static int status(long db, int operation, MemorySegment current, MemorySegment highest) {
    return (int) Downcalls.words(DB_STATUS, db, operation, current.address(), highest.address(), 0);
  }

  /// @param out receives the address of the collation's name
  static int collation(
      long db, MemorySegment schema, MemorySegment table, MemorySegment column, MemorySegment out) {
    return (int)
        Downcalls.words(
            COLUMN_METADATA,
            db,
            schema.address(),
            table.address(),
            column.address(),
            0,
            out.address(),
            0,
            0,
            0);
  }

  static int limit(long db, int id, int value) {
    return (int) Downcalls.critical(LIMIT, db, id, value);
  }

  static void free(long pointer) {
    Downcalls.words(FREE, pointer);
  }

  static long malloc(long bytes) {
    return Downcalls.words(MALLOC, bytes);
  }

  static long serialize(long db, MemorySegment schema, MemorySegment outSize) {
    return Downcalls.words(SERIALIZE, db, schema.address(), outSize.address(), 0);
  }

  static int deserialize(long db, MemorySegment schema, long data, long size, int flags) {
    return (int) Downcalls.words(DESERIALIZE, db, schema.address(), data, size, size, flags);
  }

  static int checkpoint(long db, int mode, MemorySegment outLog, MemorySegment outCopied) {
    return (int) Downcalls.words(CHECKPOINT, db, 0L, mode, outLog.address(), outCopied.address());
  }

  /// Syncs the file of the main database, if it has one.
  ///
  /// @param out scratch space for one pointer
  static int sync(long db, MemorySegment out) {
    int result = (int) Downcalls.words(FILE_CONTROL, db, 0L, FILE_POINTER, out.address());
    long file = out.get(JAVA_LONG, 0);
    long methods = result == ResultCode.OK ? readPointer(file) : 0;
    return methods == 0
        ? result
        : (int)
            Downcalls.words(
                MemorySegment.ofAddress(readPointer(methods + SYNC_OFFSET)), file, SYNC_NORMAL);
  }

  /// Starts a backup. Returns 0 on failure; the error is then set on the connection `to`.
  static long backupInit(long from, long to, MemorySegment schema) {
    return Downcalls.words(BACKUP_INIT, to, schema.address(), from, schema.address());
  }

  static int backupStep(long backup, int pages) {
    return (int) Downcalls.words(BACKUP_STEP, backup, pages);
  }

  static int backupRemaining(long backup) {
    return (int) Downcalls.words(BACKUP_REMAINING, backup);
  }

  static int backupFinish(long backup) {
    return (int) Downcalls.words(BACKUP_FINISH, backup);
  }

  static int dbConfig(long db, int operation, int value) {
    return (int) Downcalls.variadic(DB_CONFIG, db, operation, value, 0L);
  }

  static int prepare(
      long db, MemorySegment sql, int flags, MemorySegment outHandle, MemorySegment outTail) {
    int bytes = (int) sql.byteSize();
    return (int)
        Downcalls.words(
            PREPARE, db, sql.address(), bytes, flags, outHandle.address(), outTail.address());
  }

  static int finalizeStatement(long statement) {
    return (int) Downcalls.words(FINALIZE, statement);
  }

  static int step(long statement) {
    return (int) Downcalls.words(STEP, statement);
  }

  static int reset(long statement) {
    return (int) Downcalls.words(RESET, statement);
  }

  static int clearBindings(long statement) {
    return (int) Downcalls.words(CLEAR_BINDINGS, statement);
  }

  static boolean isReadOnly(long statement) {
    return (int) Downcalls.critical(READONLY, statement) != 0;
  }

  static int memoryUsed(long statement) {
    return (int) Downcalls.words(STATEMENT_STATUS, statement, STMTSTATUS_MEMUSED, 0);
  }

  static boolean isExplain(long statement) {
    return (int) Downcalls.words(IS_EXPLAIN, statement) != 0;
  }

  /// Returns null if memory runs out or the text would exceed the length limit.
  static @Nullable String expandedSql(long statement) {
    long text = Downcalls.words(EXPANDED_SQL, statement);
    try {
      return string(text);
    } finally {
      free(text);
    }
  }

  static int parameterCount(long statement) {
    return (int) Downcalls.critical(PARAM_COUNT, statement);
  }

  static int parameterIndex(long statement, MemorySegment name) {
    return (int) Downcalls.words(PARAM_INDEX, statement, name.address());
  }

  static int bindNull(long statement, int parameter) {
    return (int) Downcalls.critical(BIND_NULL, statement, parameter);
  }

  static int bindLong(long statement, int parameter, long value) {
    return (int) Downcalls.critical(BIND_LONG, statement, parameter, value);
  }

  static int bindDouble(long statement, int parameter, double value) {
    return (int) Downcalls.withDouble(BIND_DOUBLE, statement, parameter, value);
  }

  static int bindText(long statement, int parameter, byte[] utf8, int from, int length) {
    MemorySegment bytes = MemorySegment.ofArray(utf8).asSlice(from, length);
    if (length <= CRITICAL_BYTES_MAX) {
      return (int) Downcalls.bytes(BIND_TEXT, statement, parameter, bytes, length, TRANSIENT, UTF8);
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment copy = arena.allocate(length).copyFrom(bytes);
      return (int)
          Downcalls.words(BIND_TEXT, statement, parameter, copy.address(), length, TRANSIENT, UTF8);
    }
  }

  static int bindBlob(long statement, int parameter, byte[] blob, int from, int length) {
    MemorySegment bytes = MemorySegment.ofArray(blob).asSlice(from, length);
    if (length <= CRITICAL_BYTES_MAX) {
      return (int) Downcalls.bytes(BIND_BLOB, statement, parameter, bytes, length, TRANSIENT, 0);
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment copy = arena.allocate(length).copyFrom(bytes);
      return (int)
          Downcalls.words(BIND_BLOB, statement, parameter, copy.address(), length, TRANSIENT);
    }
  }

  /// SQLite reads `blob` at each execution, so it must be native memory that outlives the binding.
  static int bindStatic(long statement, int parameter, MemorySegment blob, int length) {
    return (int) Downcalls.bytes(BIND_BLOB, statement, parameter, blob, length, 0, 0);
  }

  static int columnCount(long statement) {
    return (int) Downcalls.critical(COLUMN_COUNT, statement);
  }

  static int columnType(long statement, int column) {
    return (int) Downcalls.critical(COLUMN_TYPE, statement, column);
  }

  static long columnLong(long statement, int column) {
    return Downcalls.critical(COLUMN_LONG, statement, column);
  }

  static double columnDouble(long statement, int column) {
    return Downcalls.toDouble(COLUMN_DOUBLE, statement, column);
  }

  static long columnText(long statement, int column) {
    return Downcalls.critical(COLUMN_TEXT, statement, column);
  }

  static long columnBlob(long statement, int column) {
    return Downcalls.critical(COLUMN_BLOB, statement, column);
  }

  static int columnBytes(long statement, int column) {
    return (int) Downcalls.critical(COLUMN_BYTES, statement, column);
  }

  static @Nullable String columnName(long statement, int column) {
    return string(Downcalls.critical(COLUMN_NAME, statement, column));
  }

  static @Nullable String columnDatabase(long statement, int column) {
    return string(Downcalls.critical(COLUMN_DATABASE, statement, column));
  }

  static @Nullable String columnTable(long statement, int column) {
    return string(Downcalls.critical(COLUMN_TABLE, statement, column));
  }

  static @Nullable String columnOrigin(long statement, int column) {
    return string(Downcalls.critical(COLUMN_ORIGIN, statement, column));
  }

  static @Nullable String columnDeclaredType(long statement, int column) {
    return string(Downcalls.critical(COLUMN_DECLTYPE, statement, column));
  }

  static int createFunction(
      long db, MemorySegment name, int argumentCount, int flags, MemorySegment function) {
    return (int)
        Downcalls.words(
            CREATE_FUNCTION,
            db,
            name.address(),
            argumentCount,
            flags | UTF8,
            0,
            function.address(),
            0,
            0,
            0);
  }

  static int createAggregate(long db, MemorySegment name, int flags, AggregateUpcall callbacks) {
    return (int)
        Downcalls.tenWords(
            CREATE_WINDOW_FUNCTION,
            db,
            name.address(),
            -1,
            flags | UTF8,
            0,
            callbacks.step.address(),
            callbacks.finish.address(),
            callbacks.value.address(),
            callbacks.inverse.address());
  }

  static int createCollation(long db, MemorySegment name, MemorySegment compare) {
    return (int) Downcalls.words(CREATE_COLLATION, db, name.address(), UTF8, 0, compare.address());
  }

  /// Returns the memory of the current group; 0 if it has none and `bytes` is 0.
  static long aggregateContext(long context, int bytes) {
    return Downcalls.critical(AGGREGATE_CONTEXT, context, bytes);
  }

  static int valueType(long value) {
    return (int) Downcalls.critical(VALUE_TYPE, value);
  }

  static long valueLong(long value) {
    return Downcalls.critical(VALUE_LONG, value);
  }

  static double valueDouble(long value) {
    return Downcalls.toDouble(VALUE_DOUBLE, value, 0);
  }

  static long valueText(long value) {
    return Downcalls.critical(VALUE_TEXT, value);
  }

  static long valueBlob(long value) {
    return Downcalls.critical(VALUE_BLOB, value);
  }

  static int valueBytes(long value) {
    return (int) Downcalls.critical(VALUE_BYTES, value);
  }

  static void resultNull(long context) {
    Downcalls.critical(RESULT_NULL, context);
  }

  static void resultLong(long context, long value) {
    Downcalls.critical(RESULT_LONG, context, value);
  }

  static void resultDouble(long context, double value) {
    Downcalls.withDouble(RESULT_DOUBLE, context, 0, value);
  }

  static void resultValue(long context, long value) {
    Downcalls.critical(RESULT_VALUE, context, value);
  }

  static void resultText(long context, byte[] utf8) {
    if (utf8.length <= CRITICAL_BYTES_MAX) {
      MemorySegment bytes = MemorySegment.ofArray(utf8);
      Downcalls.bytes(RESULT_TEXT, context, bytes, utf8.length, TRANSIENT, UTF8);
      return;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, utf8);
      Downcalls.words(RESULT_TEXT, context, bytes.address(), utf8.length, TRANSIENT, UTF8);
    }
  }

  static void resultBlob(long context, byte[] blob) {
    if (blob.length <= CRITICAL_BYTES_MAX) {
      MemorySegment bytes = MemorySegment.ofArray(blob);
      Downcalls.bytes(RESULT_BLOB, context, bytes, blob.length, TRANSIENT, 0);
      return;
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, blob);
      Downcalls.words(RESULT_BLOB, context, bytes.address(), blob.length, TRANSIENT);
    }
  }

  static void resultError(long context, byte[] utf8) {
    int length = Math.min(utf8.length, CRITICAL_BYTES_MAX);
    Downcalls.bytes(RESULT_ERROR, context, MemorySegment.ofArray(utf8), length, 0, 0);
  }

  static void resultNoMemory(long context) {
    Downcalls.critical(RESULT_NOMEM, context);
  }

  static void progressHandler(long db, int instructions, MemorySegment callback) {
    Downcalls.words(PROGRESS, db, instructions, callback.address(), 0L);
  }

  static int setAuthorizer(long db, MemorySegment callback) {
    return (int) Downcalls.words(AUTHORIZER, db, callback.address(), 0L);
  }

  /// @return the user data of the previous hook
  static long walHook(long db, MemorySegment callback) {
    return Downcalls.words(WAL_HOOK, db, callback.address(), 0L);
  }

  static int createModule(long db, MemorySegment name, MemorySegment module) {
    return (int) Downcalls.words(CREATE_MODULE, db, name.address(), module.address(), 0L, 0L);
  }

  static int declareTable(long db, MemorySegment createTable) {
    return (int) Downcalls.words(DECLARE_VTAB, db, createTable.address());
  }

  static int tableConfig(long db, int operation) {
    return (int) Downcalls.variadic(VTAB_CONFIG, db, operation, 0, 0);
  }

  /// Returns the NUL-terminated UTF-8 text at `pointer`, or null for a null pointer.
  static @Nullable String string(long pointer) {
    return pointer == 0 ? null : MEMORY.getString(pointer, StandardCharsets.UTF_8);
  }

  private static String requireString(long pointer) {
    String text = string(pointer);
    return text == null ? "" : text;
  }

  /// Copies `length` bytes from `pointer`. If `length` is 0, any pointer is accepted.
  static byte[] copy(long pointer, int length) {
    byte[] bytes = new byte[length];
    MemorySegment.copy(MEMORY, JAVA_BYTE, pointer, bytes, 0, length);
    return bytes;
  }

  static long readPointer(long address) {
    return MEMORY.get(JAVA_LONG, address);
  }

  private static MemorySegment link(String name, int index) {
    return LIBRARY.function(name, index);
  }
}

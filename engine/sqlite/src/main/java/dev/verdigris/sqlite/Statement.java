package dev.verdigris.sqlite;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A compiled SQL statement: bind its parameters, step through its rows, reset it and repeat.
///
/// Parameters are numbered from 1, as in SQL (`?1`), and columns from 0. Text is UTF-8 and may
/// contain NUL characters. An unpaired surrogate in a `String` is bound as `?`, and invalid UTF-8
/// is read as U+FFFD; read the bytes if the difference matters.
///
/// A statement is confined to the thread of its [Connection]. Using a closed statement, or reading
/// a column when there is no current row, is a programming error and throws
/// `IllegalStateException`.
public final class Statement implements AutoCloseable {
  private static final int REBOUND_BYTES_MAX = 64;

  private enum State {
    READY,
    RUNNING,
    ROW,
    DONE
  }

  private final Connection connection;
  private String sql;
  private String tail;
  private boolean cacheable;
  private @Nullable NullParameters nullParameters;
  private final long compiled;
  private long handle;
  private State state = State.READY;
  private long executionId;
  private int columnCount;
  private int compiledBytes; // measured on first use
  private boolean isFreed;
  private int operations = -1; // counted on first use

  // The buffer of `rebindBlob`, and the parameter that refers to it, or 0.
  private @Nullable MemorySegment rebound;
  private int reboundParameter;
  private int reboundLength;

  Statement(Connection connection, long handle, String sql, String tail, boolean cacheable) {
    this.connection = connection;
    this.compiled = handle;
    this.handle = handle;
    this.sql = sql;
    this.tail = tail;
    this.cacheable = cacheable;
    this.columnCount = Native.columnCount(handle);
  }

  /// Returns the SQL that this statement was compiled from, without the [#tail].
  public String sql() {
    return sql;
  }

  /// Takes over the SQL text of `other`, so that [#sql] returns it and [Connection#cached] uses it
  /// as the cache key.
  void adoptSqlOf(Statement other) {
    sql = other.sql;
    tail = other.tail;
  }

  boolean isCacheable() {
    return cacheable;
  }

  /// Returns the text after the first statement; empty if that is only whitespace, comments and
  /// semicolons.
  public String tail() {
    return tail;
  }

  /// Returns whether the statement does not directly modify a database file. `BEGIN` and `COMMIT`
  /// are read-only, `BEGIN IMMEDIATE` is not, and `EXPLAIN` counts as the statement it explains.
  /// Side effects of functions are not considered.
  public boolean isReadOnly() {
    return Native.isReadOnly(requireOpen());
  }

  /// Returns whether this is an `EXPLAIN` or `EXPLAIN QUERY PLAN` statement.
  public boolean isExplain() {
    return Native.isExplain(requireOpen());
  }

  /// Returns the SQL with each parameter replaced by its bound value.
  ///
  /// @throws SqliteException if the result exceeds SQLite's length limit
  public String expandedSql() {
    String expanded = Native.expandedSql(requireOpen());
    if (expanded == null) {
      throw connection.errors.failure(ResultCode.TOOBIG);
    }
    return expanded;
  }

  // Parameters.

  /// Returns the highest parameter number, which is 5 for a statement with only `?5`.
  public int parameterCount() {
    return Native.parameterCount(requireOpen());
  }

  /// Returns the number of the parameter with this name (including its prefix), or 0.
  public int parameterIndex(String name) {
    try (Arena arena = Arena.ofConfined()) {
      return Native.parameterIndex(requireOpen(), arena.allocateFrom(name, StandardCharsets.UTF_8));
    }
  }

  public Statement bindNull(int parameter) {
    return checkBinding(parameter, true, Native.bindNull(requireOpen(), parameter));
  }

  public Statement bindLong(int parameter, long value) {
    return checkBinding(parameter, false, Native.bindLong(requireOpen(), parameter, value));
  }

  /// Binds a number; SQLite stores NaN as NULL.
  public Statement bindDouble(int parameter, double value) {
    return checkBinding(
        parameter, Double.isNaN(value), Native.bindDouble(requireOpen(), parameter, value));
  }

  public Statement bindText(int parameter, @Nullable String value) {
    return value == null
        ? bindNull(parameter)
        : bindTextUtf8(parameter, value.getBytes(StandardCharsets.UTF_8));
  }

  /// Binds text from UTF-8 bytes, which are copied but not validated.
  public Statement bindTextUtf8(int parameter, byte[] utf8) {
    return bindTextUtf8(parameter, utf8, 0, utf8.length);
  }

  /// Binds text from a range of an array.
  public Statement bindTextUtf8(int parameter, byte[] utf8, int from, int length) {
    connection.countBinding(length);
    return checkBinding(
        parameter, false, Native.bindText(requireOpen(), parameter, utf8, from, length));
  }

  /// Binds bytes, which are copied; an empty array is an empty blob and not NULL.
  public Statement bindBlob(int parameter, byte @Nullable [] value) {
    return value == null ? bindNull(parameter) : bindBlob(parameter, value, 0, value.length);
  }

  /// Binds a blob from a range of an array.
  public Statement bindBlob(int parameter, byte[] value, int from, int length) {
    connection.countBinding(length);
    return checkBinding(
        parameter, false, Native.bindBlob(requireOpen(), parameter, value, from, length));
  }

  /// Does the same as [#bindBlob(int, byte[])], but without a native call if the parameter's last
  /// value had the same length. Use it for only one parameter, whose value the statement just stores.
  public Statement rebindBlob(int parameter, byte[] value) {
    if (value.length > REBOUND_BYTES_MAX || state != State.READY) {
      return bindBlob(parameter, value);
    }
    if (rebound == null) {
      rebound = Arena.ofAuto().allocate(REBOUND_BYTES_MAX);
    }
    MemorySegment.copy(value, 0, rebound, ValueLayout.JAVA_BYTE, 0, value.length);
    if (parameter != reboundParameter || value.length != reboundLength) {
      checkBinding(
          parameter, false, Native.bindStatic(requireOpen(), parameter, rebound, value.length));
      reboundParameter = parameter;
      reboundLength = value.length;
    }
    return this;
  }

  /// Sets all parameters to NULL.
  public Statement clearBindings() {
    reboundParameter = 0;
    check(Native.clearBindings(requireOpen()));
    if (nullParameters != null) {
      nullParameters.clear();
    }
    return this;
  }

  /// Arranges that on every later execution, each of `parameters` that is NULL is bound to a new
  /// number from `generator`, for that execution only.
  public void fillNulls(Collection<Integer> parameters, LongSupplier generator) {
    nullParameters = new NullParameters(parameters, generator);
  }

  // Execution.

  /// Advances to the next row. Returns false at the end, after which [#reset] is required before
  /// the next step.
  ///
  /// @throws SqliteException if the statement fails; it has then been reset
  public boolean step() {
    long statement = requireOpen();
    if (state == State.DONE || state == State.RUNNING) {
      throw new IllegalStateException("cannot step a statement in state " + state + ": " + sql);
    }
    boolean first = state == State.READY;
    if (first) {
      if (nullParameters != null) {
        nullParameters.fill(
            (parameter, value) -> check(Native.bindLong(statement, parameter, value)));
      }
      executionId = connection.executions.begin();
    }
    state = State.RUNNING; // a function called from here must not touch this statement
    long outer = connection.executions.enter(executionId);
    int valueBytesMax = valueBytesMax();
    int replacedLimit = valueBytesMax == 0 ? 0 : connection.handle.lowerValueLimit(valueBytesMax);
    int result = Native.step(statement);
    if (replacedLimit != 0) {
      connection.handle.restoreValueLimit(replacedLimit);
    }
    connection.executions.enter(outer);
    if (first && (result == ResultCode.ROW || columnCount > 0)) {
      columnCount = Native.columnCount(statement); // a schema change may have recompiled it
    }
    if (result == ResultCode.ROW) {
      state = State.ROW;
      return true;
    }
    state = State.DONE;
    if (result == ResultCode.DONE) {
      return false;
    }
    connection.executions.reportFailure(executionId, !Native.isReadOnly(statement));
    SqliteException failure = connection.errors.failure(result);
    reset();
    throw replacedLimit != 0 && failure.code() == ResultCode.TOOBIG
        ? ValueBudget.exceeded(valueBytesMax)
        : failure;
  }

  /// Returns 0 unless the connection has a [value budget][Connection#setValueBudget].
  private int valueBytesMax() {
    int budget = connection.valueBudget();
    if (budget == 0) {
      return 0;
    }
    operations = operations < 0 ? ValueBudget.countOperations(sql) : operations;
    return ValueBudget.valueBytesMax(budget, operations);
  }

  /// Returns whether the statement may have more rows to return or is inside [#step].
  public boolean isRunning() {
    return state == State.ROW || state == State.RUNNING;
  }

  /// Runs the statement to completion, discards its rows and resets it. Bindings are preserved.
  ///
  /// @throws SqliteException if the statement fails; it has then been reset
  public void run() {
    while (step()) {
      // discard the rows of RETURNING or of a PRAGMA
    }
    reset();
  }

  /// Returns the result with the current bindings. Reading it resets the statement.
  public Rows rows() {
    return new Rows(this, false);
  }

  /// Ends the current execution, releases its read snapshot and readies the statement for the next
  /// one.
  public void reset() {
    long statement = requireOpen();
    requireNotRunning();
    Native.reset(statement); // the result code only repeats the error of the last step
    state = State.READY;
  }

  // Columns of the result, and values of the current row.

  /// Returns the number of columns, which is 0 for a statement that returns no rows.
  public int columnCount() {
    requireOpen();
    return columnCount;
  }

  /// Returns the column's `AS` alias, or the name that SQLite derives from the expression.
  public String columnName(int column) {
    String name = Native.columnName(requireOpen(), Objects.checkIndex(column, columnCount));
    if (name == null) {
      throw connection.errors.failure(ResultCode.NOMEM);
    }
    return name;
  }

  /// Returns the database that contains [#columnTable], such as `main`, or null for an expression.
  public @Nullable String columnDatabase(int column) {
    return Native.columnDatabase(requireOpen(), Objects.checkIndex(column, columnCount));
  }

  /// Returns the column's source table, looking through views, or null for an expression.
  public @Nullable String columnTable(int column) {
    return Native.columnTable(requireOpen(), Objects.checkIndex(column, columnCount));
  }

  /// Returns the name of the source column in [#columnTable], or null for an expression.
  public @Nullable String columnOrigin(int column) {
    return Native.columnOrigin(requireOpen(), Objects.checkIndex(column, columnCount));
  }

  /// Returns the column's declared type, or null for an expression or an untyped column.
  public @Nullable String columnDeclaredType(int column) {
    return Native.columnDeclaredType(requireOpen(), Objects.checkIndex(column, columnCount));
  }

  /// Returns the value's storage class. Call this before reading the value as another type.
  public ValueType columnType(int column) {
    return ValueType.of(Native.columnType(requireRow(column), column));
  }

  public boolean columnIsNull(int column) {
    return columnType(column) == ValueType.NULL;
  }

  /// Returns the value as an integer, or 0 for NULL.
  public long columnLong(int column) {
    return Native.columnLong(requireRow(column), column);
  }

  /// Returns the value as a double, or 0 for NULL.
  public double columnDouble(int column) {
    return Native.columnDouble(requireRow(column), column);
  }

  /// Returns the value as text, or null for NULL.
  public @Nullable String columnText(int column) {
    long statement = requireRow(column);
    long text = Native.columnText(statement, column);
    if (text == 0) {
      requireNull(column);
      return null;
    }
    int length = Native.columnBytes(statement, column);
    return connection.text(text, length);
  }

  /// Returns the value as UTF-8 text, or null for NULL.
  public byte @Nullable [] columnTextUtf8(int column) {
    long statement = requireRow(column);
    long text = Native.columnText(statement, column);
    if (text == 0) {
      requireNull(column);
      return null;
    }
    return Native.copy(text, Native.columnBytes(statement, column));
  }

  /// Returns the bytes of a blob or of the value's text form, or null for NULL.
  public byte @Nullable [] columnBlob(int column) {
    MemorySegment bytes = columnBytes(column);
    if (bytes.byteSize() == 0 && columnIsNull(column)) {
      return null;
    }
    return bytes.toArray(ValueLayout.JAVA_BYTE);
  }

  /// Returns the value as a `Long`, `Double`, `String` or `byte[]`, or null for NULL.
  public @Nullable Object columnObject(int column) {
    return switch (columnType(column)) {
      case INTEGER -> columnLong(column);
      case FLOAT -> columnDouble(column);
      case TEXT -> columnText(column);
      case BLOB -> columnBlob(column);
      case NULL -> null;
    };
  }

  /// Like [#columnText], for a column that cannot be NULL.
  public String requireText(int column) {
    return Objects.requireNonNull(columnText(column));
  }

  /// Like [#columnBlob], for a column that cannot be NULL.
  public byte[] requireBlob(int column) {
    return Objects.requireNonNull(columnBlob(column));
  }

  /// Returns SQLite's own memory for a blob or for the value's UTF-8 text; empty for NULL.
  ///
  /// Nothing is copied. The segment is valid until the next [#step], [#reset] or [#close], or until
  /// this column is read as another type. Later access is not detected.
  public MemorySegment columnBytes(int column) {
    long statement = requireRow(column);
    long bytes =
        columnType(column) == ValueType.BLOB
            ? Native.columnBlob(statement, column)
            : Native.columnText(statement, column);
    return Native.MEMORY.asSlice(bytes, Native.columnBytes(statement, column));
  }

  /// Makes [#close] free the statement instead of caching it, so that it is recompiled and checked
  /// by the [Authorizer] on every use.
  public void disableCaching() {
    cacheable = false;
  }

  /// Frees the statement, or returns it to the cache if it came from [Connection#cached].
  @Override
  public void close() {
    if (handle == 0) {
      return;
    }
    requireNotRunning();
    if (cacheable) {
      reset();
      clearBindings();
      handle = 0;
      connection.compiler.returnToCache(this);
    } else {
      free();
    }
  }

  @Override
  public String toString() {
    return sql;
  }

  /// Reopens a cached statement for its next user.
  Statement reopen() {
    handle = compiled;
    return this;
  }

  /// Frees the statement even if it is cacheable.
  void free() {
    if (!isFreed) {
      isFreed = true;
      handle = 0;
      connection.compiler.release(this);
      Native.finalizeStatement(compiled);
    }
  }

  /// Returns the memory of the compiled program and its text.
  int compiledBytes() {
    if (compiledBytes == 0) {
      compiledBytes = Native.memoryUsed(compiled) + sql.length();
    }
    return compiledBytes;
  }

  private long requireOpen() {
    if (handle == 0) {
      throw new IllegalStateException("the statement is closed: " + sql);
    }
    return handle;
  }

  private long requireRow(int column) {
    long statement = requireOpen();
    if (state != State.ROW) {
      throw new IllegalStateException("the statement has no row: " + sql);
    }
    Objects.checkIndex(column, columnCount);
    return statement;
  }

  private void requireNotRunning() {
    if (state == State.RUNNING) {
      throw new IllegalStateException("the statement is running: " + sql);
    }
  }

  /// SQLite also returns a null pointer when it runs out of memory.
  private void requireNull(int column) {
    if (!columnIsNull(column)) {
      throw connection.errors.failure(ResultCode.NOMEM);
    }
  }

  private Statement checkBinding(int parameter, boolean toNull, int result) {
    reboundParameter = parameter == reboundParameter ? 0 : reboundParameter;
    check(result);
    if (nullParameters != null) {
      nullParameters.recordBinding(parameter, toNull);
    }
    return this;
  }

  private void check(int result) {
    if (result != ResultCode.OK) {
      throw connection.errors.failure(result);
    }
  }
}

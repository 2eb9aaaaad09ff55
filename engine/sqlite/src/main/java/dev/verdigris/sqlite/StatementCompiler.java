package dev.verdigris.sqlite;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Compiles the SQL of a [Connection], and tracks its statements and caches until they are freed.
final class StatementCompiler {
  private static final long CACHED_BYTES_GUARANTEED = 32 << 10;
  private static final long CACHED_BYTES_MAX = 4 << 20;

  /// The longest SQL, in characters, that [#cached] caches, because the cache also retains the
  /// text.
  private static final int CACHED_SQL_CHARS_MAX = 16 * 1024;

  private static final int PREPARE_PERSISTENT = 1;

  private final Connection connection;
  private final ConnectionHandle handle;
  private final ConnectionErrors errors;
  private final Set<Statement> statements = Collections.newSetFromMap(new IdentityHashMap<>());
  private final List<StatementCache> caches = new ArrayList<>();
  private final StatementCache cache =
      newCache(Connection.CACHED_STATEMENTS_MAX, CACHED_BYTES_GUARANTEED, CACHED_BYTES_MAX);

  StatementCompiler(Connection connection, ConnectionHandle handle, ConnectionErrors errors) {
    this.connection = connection;
    this.handle = handle;
    this.errors = errors;
  }

  Statement cached(String sql) {
    handle.require();
    ConnectionHandle.requirePlatformThread();
    Statement cachedStatement = cache.take(sql);
    return cachedStatement != null
        ? cachedStatement.reopen()
        : prepareOne(sql, sql.length() <= CACHED_SQL_CHARS_MAX);
  }

  Statement prepareOne(String sql, boolean cacheable) {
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

  @Nullable Statement compile(String sql, boolean cacheable) {
    long db = handle.require();
    ConnectionHandle.requirePlatformThread();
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
      errors.check(Native.prepare(db, text, flags, out, outTail));
      int end = (int) (outTail.get(JAVA_LONG, 0) - text.address());
      int next = SqlTail.nextStatement(utf8, end);
      String tail = new String(utf8, next, utf8.length - next, StandardCharsets.UTF_8);
      String statementSql = tail.isEmpty() ? sql : new String(utf8, 0, end, StandardCharsets.UTF_8);
      var statement =
          new Statement(connection, out.get(JAVA_LONG, 0), statementSql, tail, cacheable);
      statements.add(statement);
      return statement;
    }
  }

  void exec(String sql) {
    long db = handle.require();
    ConnectionHandle.requirePlatformThread();
    requireNoNul(sql);
    try (Arena text = Arena.ofConfined()) {
      errors.check(Native.exec(db, text.allocateFrom(sql, StandardCharsets.UTF_8)));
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

  void returnToCache(Statement statement) {
    cache.put(statement.sql(), statement);
    cache.trim();
  }

  void clearCache() {
    cache.clear();
  }

  /// Returns a cache that is cleared when the connection closes.
  StatementCache newCache(int countMax, long guaranteedBytes, long bytesMax) {
    caches.add(new StatementCache(countMax, guaranteedBytes, bytesMax));
    return caches.getLast();
  }

  void release(StatementCache unused) {
    unused.clear();
    caches.remove(unused);
  }

  void release(Statement statement) {
    statements.remove(statement);
  }

  void freeAll() {
    caches.forEach(StatementCache::clear);
    List.copyOf(statements).forEach(Statement::free);
  }
}

package dev.verdigris.sqlite;

import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An LRU cache of a connection's idle statements. A statement is removed while in use, so the same
/// SQL can be in use twice at once.
final class StatementCache {
  private final int limit;
  private final LinkedHashMap<String, Statement> bySql = new LinkedHashMap<>();

  StatementCache(int limit) {
    this.limit = limit;
  }

  @Nullable Statement take(String sql) {
    return bySql.remove(sql);
  }

  /// Removes and returns all statements.
  List<Statement> takeAll() {
    var all = List.copyOf(bySql.values());
    bySql.clear();
    return all;
  }

  /// Caches a statement. Returns the statement that the caller must free, which may be the
  /// argument, or null.
  @Nullable Statement put(Statement statement) {
    Statement existing = bySql.putIfAbsent(statement.sql(), statement);
    if (existing != null) {
      return statement;
    }
    return bySql.size() > limit ? bySql.pollFirstEntry().getValue() : null;
  }
}

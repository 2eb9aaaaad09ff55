package dev.verdigris.store.connection;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.ProtectedNames;
import dev.verdigris.store.TablePolicy;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// Compiles client SQL on one connection, and rejects statements that name a protected object,
/// give a common table expression an internal name, or exceed the client's grants.
///
/// Compiled statements are cached and shared between users, so grants are not checked by the
/// authorizer. They are compared with the statement's [TableUsage] each time it is prepared.
/// Confined to the connection's thread. The caller enables the authorizer.
public final class ClientStatements {
  /// The number of statements whose table usage is cached. The oldest entry is evicted.
  private static final int CACHED_USAGES_MAX = 256;

  private static final int CACHED_SQL_CHARS_MAX = 8 * 1024;

  private final Connection connection;
  private final ClientSqlAuthorizer authorizer;
  private final LinkedHashMap<String, TableUsage> usages = new LinkedHashMap<>();
  private long usagesSchemaVersion = -1;

  public ClientStatements(Connection connection, ClientSqlAuthorizer authorizer) {
    this.connection = connection;
    this.authorizer = authorizer;
  }

  /// Compiles the first statement of `sql`; see [Connection#prepareFirst].
  ///
  /// @param policy null if the client may use all tables
  public @Nullable Statement prepareFirst(String sql, @Nullable TablePolicy policy) {
    Statement statement = connection.prepareFirst(sql);
    if (statement != null) {
      try {
        check(statement.sql(), policy);
      } catch (RuntimeException denied) {
        statement.close();
        throw denied;
      }
    }
    return statement;
  }

  /// Checks one statement.
  ///
  /// @param policy null if the client may use all tables
  /// @throws dev.verdigris.sqlite.SqliteException if the statement is denied or does not compile
  public void check(String sql, @Nullable TablePolicy policy) {
    String reason = ProtectedNames.checkText(sql);
    if (reason == null) {
      reason = CommonTableNames.check(sql);
    }
    if (reason == null && policy != null) {
      reason = usageOf(sql).check(policy);
    }
    if (reason != null) {
      throw authorizer.deny(reason);
    }
  }

  /// Denies a statement that writes the rows of a table that exists only on this node.
  ///
  /// @return see [TableUsage#rowsToWrite]
  public long checkReplicated(String sql) {
    TableUsage usage = usageOf(sql);
    String table = usage.target();
    if (table != null && !authorizer.isReplicated(table)) {
      throw authorizer.deny(
          LocalSession.NOT_REPLICATED
              + table
              + " exists only on this node; replicate the table, or write it without replicas");
    }
    return usage.rowsToWrite(sql);
  }

  private TableUsage usageOf(String sql) {
    long version = authorizer.runUnchecked(this::schemaVersion);
    // The version number of an uncommitted schema is reused after a rollback.
    boolean isCommitted = !authorizer.hasSchemaChange();
    if (version != usagesSchemaVersion || !isCommitted) {
      usages.clear();
      usagesSchemaVersion = version;
    }
    TableUsage cached = usages.get(sql);
    if (cached != null) {
      return cached;
    }
    var usage = new TableUsage();
    authorizer.runUnchecked(() -> {
      connection.refreshSchema();
      return true;
    });
    authorizer.recordInto(usage, () -> connection.prepare(sql).close());
    authorizer.runUnchecked(() -> {
      usage.resolve(connection, sql);
      return true;
    });
    if (isCommitted && sql.length() <= CACHED_SQL_CHARS_MAX) {
      usages.put(sql, usage);
      if (usages.size() > CACHED_USAGES_MAX) {
        usages.pollFirstEntry();
      }
    }
    return usage;
  }

  private long schemaVersion() {
    try (Statement row = connection.cached("PRAGMA schema_version")) {
      row.step();
      return row.columnLong(0);
    }
  }
}

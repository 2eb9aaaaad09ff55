package dev.verdigris.store.reader;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.TablePolicy;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import org.jspecify.annotations.Nullable;

/// The [QuerySession] of one query on a pooled reader.
final class ReadSession implements QuerySession {

  private final Connection connection;
  private final ClientSqlAuthorizer authorizer;
  private final ReaderActivity activity;
  private @Nullable TablePolicy policy;

  ReadSession(ReaderPool.Reader reader) {
    this.connection = reader.connection();
    this.authorizer = reader.authorizer();
    this.activity = reader.activity();
  }

  @Override
  public @Nullable Statement prepareFirst(String sql) {
    activity.recordSql(sql);
    return authorizer.statements(connection).prepareFirst(sql, policy);
  }

  @Override
  public Statement prepare(String sql) {
    activity.recordSql(sql);
    authorizer.statements(connection).check(sql, policy);
    return connection.cached(sql);
  }

  @Override
  public @Nullable String denialReason() {
    return authorizer.denialReason();
  }

  @Override
  public void restrictTables(@Nullable TablePolicy newPolicy) {
    policy = newPolicy;
  }
}

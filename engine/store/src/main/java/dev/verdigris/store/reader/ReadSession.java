package dev.verdigris.store.reader;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.QuerySession;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import org.jspecify.annotations.Nullable;

/// The [QuerySession] of one query on a pooled reader.
final class ReadSession implements QuerySession {

  private final Connection connection;
  private final ClientSqlAuthorizer guard;
  private final ReaderActivity activity;

  ReadSession(Readers.Reader reader) {
    this.connection = reader.connection();
    this.guard = reader.guard();
    this.activity = reader.activity();
  }

  @Override
  public @Nullable Statement prepareFirst(String sql) {
    activity.runs(sql);
    return connection.prepareFirst(sql);
  }

  @Override
  public Statement prepare(String sql) {
    activity.runs(sql);
    return connection.cached(sql);
  }

  @Override
  public @Nullable String refusal() {
    return guard.refusal();
  }
}

package dev.verdigris.postgres;

import dev.verdigris.access.Role;
import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.catalog.SessionFacts;
import dev.verdigris.postgres.functions.Functions;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The catalogs as one session sees them, from the first statement on that asks for them.
final class SessionCatalogs implements SessionFacts {
  private final Services services;
  private final Connection connection;
  private final BackendHandle desk;
  private final String database;
  private final Variables variables;
  private final AdvisoryLocks.Holder locks;
  private boolean isRegistered;
  private InsertedKeys keys = InsertedKeys.NONE;

  SessionCatalogs(
      Services services,
      Connection connection,
      BackendHandle desk,
      String database,
      Variables variables) {
    this.services = services;
    this.connection = connection;
    this.desk = desk;
    this.database = database;
    this.variables = variables;
    this.locks = services.locks().session(desk.interruption()::isDue);
  }

  AdvisoryLocks.Holder locks() {
    return locks;
  }

  /// Runs what compiles a statement. If a name in it is unknown, the catalogs and the functions
  /// of PostgreSQL, which most sessions do without, may have it: they are added, and it runs
  /// again.
  <T> T compile(boolean usesCatalogs, Supplier<T> compiler) {
    if (usesCatalogs) {
      attach();
    }
    try {
      return compiler.get();
    } catch (SqliteException failure) {
      if (isRegistered || !failure.message().startsWith("no such ")) {
        throw failure;
      }
    }
    attach();
    return compiler.get();
  }

  /// Has the session's connection see catalogs that agree with its schema.
  private void attach() {
    if (!isRegistered) {
      Functions.register(connection);
      Catalogs.register(connection, this);
      InsertedKeys.register(connection, this::keys);
      locks.register(connection);
      isRegistered = true;
    }
    services.catalogs().attachTo(connection);
  }

  /// What was picked for rows of this session.
  InsertedKeys keys() {
    return keys;
  }

  void remember(InsertedKeys newer) {
    keys = newer;
  }

  @Override
  public String database() {
    return database;
  }

  @Override
  public String user() {
    return desk.identity().name();
  }

  @Override
  public int processId() {
    return desk.number();
  }

  @Override
  public boolean mayWrite() {
    return desk.identity().may(Role.WRITE);
  }

  @Override
  public Instant serverStart() {
    return services.started();
  }

  @Override
  public @Nullable String setting(String name) {
    return variables.get(name);
  }

  @Override
  public void set(String name, String value, boolean local) {
    variables.set(name, value, local);
  }
}

package dev.verdigris.postgres.session;

import dev.verdigris.access.Role;
import dev.verdigris.postgres.backend.BackendHandle;
import dev.verdigris.postgres.catalog.Catalogs;
import dev.verdigris.postgres.catalog.SessionInfo;
import dev.verdigris.postgres.functions.Functions;
import dev.verdigris.postgres.transaction.InsertedKeys;
import dev.verdigris.postgres.transaction.LockingStep;
import dev.verdigris.postgres.transaction.UncommittedTables;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.DatabaseImage;
import dev.verdigris.sqlite.SqliteException;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One session's view of the system catalogs, which are attached when a statement first needs them.
final class SessionCatalogs implements SessionInfo {
  private final Services services;
  private final Connection connection;
  private final BackendHandle backend;
  private final String database;
  private final Variables variables;
  private final AdvisoryLocks.SessionLocks locks;
  private final UncommittedTables uncommitted;
  private boolean hasFunctions;
  private boolean isRegistered;
  private InsertedKeys keys = InsertedKeys.NONE;

  SessionCatalogs(
      Services services,
      Connection connection,
      BackendHandle backend,
      String database,
      Variables variables,
      UncommittedTables uncommitted) {
    this.uncommitted = uncommitted;
    this.services = services;
    this.connection = connection;
    this.backend = backend;
    this.database = database;
    this.variables = variables;
    this.locks = services.locks().forSession(backend.interruption()::isInterrupted);
  }

  AdvisoryLocks.SessionLocks locks() {
    return locks;
  }

  /// Compiles a statement. Most sessions never use the catalogs or PostgreSQL's functions, so they
  /// are added lazily: if compilation fails on an unknown name, this method adds them and retries.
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
    if (!hasFunctions) { // they are much cheaper than the catalogs, and usually suffice
      registerFunctions();
      return compile(false, compiler);
    }
    attach();
    return compiler.get();
  }

  private void registerFunctions() {
    if (!hasFunctions) {
      Functions.register(connection, services.store().statements());
      hasFunctions = true;
    }
  }

  /// Attaches catalogs that match the current schema to the session's connection.
  private void attach() {
    if (!isRegistered) {
      registerFunctions();
      Catalogs.register(connection, this);
      InsertedKeys.register(connection, this::keys);
      locks.register(connection);
      UncommittedTables.declareKeyFunction(connection);
      LockingStep.register(connection);
      isRegistered = true;
    }
    List<DatabaseImage> changed = uncommitted.catalogs();
    if (changed == null) {
      services.catalogs().attachTo(connection);
    } else {
      Catalogs.attach(connection, changed);
    }
  }

  /// Returns the keys generated for this session's inserts.
  InsertedKeys keys() {
    return keys;
  }

  void setKeys(InsertedKeys newKeys) {
    keys = newKeys;
  }

  @Override
  public String database() {
    return database;
  }

  @Override
  public String user() {
    return backend.identity().name();
  }

  @Override
  public int processId() {
    return backend.processId();
  }

  @Override
  public boolean mayWrite() {
    return backend.identity().hasRole(Role.WRITE);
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

package dev.verdigris.store.replica;

import dev.verdigris.crr.Engine;
import dev.verdigris.model.DbVersion;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Limit;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.LocalWork;
import dev.verdigris.store.WriteRates;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import dev.verdigris.store.connection.Connections;
import dev.verdigris.versionvector.PendingVersionVector;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs client transactions on a replica and assigns each one a version.
public final class LocalWrites {
  private final TransactionManager transactions;
  private final Engine engine;
  private final ClientSqlAuthorizer authorizer;
  private final Connection connection;
  private final WriteRates rates;
  private int rowBytesMax = LocalSession.ROW_BYTES_MAX;

  LocalWrites(TransactionManager transactions, Engine engine, ClientSqlAuthorizer authorizer) {
    this.transactions = transactions;
    this.engine = engine;
    this.authorizer = authorizer;
    this.connection = transactions.connection();
    this.rates = new WriteRates(transactions.actor(), System::nanoTime);
  }

  /// Runs and commits one client transaction. An exception from `work` rolls it back.
  public <T extends @Nullable Object, X extends Exception> LocalResult<T> transact(
      LocalWork<T, X> work) throws X {
    try (Group group = newGroup()) {
      LocalResult<T> result = group.run(work);
      group.commit();
      return result;
    }
  }

  /// Returns the rates to which this class adds the rows of clients.
  public WriteRates rates() {
    return rates;
  }

  /// Sets the size of the largest row that a client may write.
  public void limitRows(int bytes) {
    rowBytesMax = Math.min(bytes, LocalSession.ROW_BYTES_MAX);
  }

  /// Returns an empty group. Its SQLite transaction begins with the first member.
  public Group newGroup() {
    return new Group();
  }

  /// Client transactions that share one SQLite transaction, each with its own version.
  ///
  /// A member that fails does not affect the others, because it runs within a savepoint. The first
  /// member needs none, as there is no earlier work to preserve. Only an error that makes SQLite
  /// roll back the whole transaction affects all members; see [#isAborted].
  public final class Group implements AutoCloseable {
    private final PendingVersionVector pending = transactions.versionVector().beginTransaction();
    private final List<Runnable> afterCommit = new ArrayList<>();
    private int members;
    private boolean begun;

    private Group() {}

    /// Runs a client transaction as the next member. An exception from `work` rolls back that
    /// member. The result is valid once [#commit] has returned.
    public <T extends @Nullable Object, X extends Exception> LocalResult<T> run(
        LocalWork<T, X> work) throws X {
      return run(work, Deadline.NONE);
    }

    /// Like [#run(LocalWork)].
    ///
    /// @param deadline identifies the client
    public <T extends @Nullable Object, X extends Exception> LocalResult<T> run(
        LocalWork<T, X> work, Deadline deadline) throws X {
      boolean first = members == 0;
      if (first) {
        close();
        transactions.begin();
        begun = true;
        engine.reloadIfInvalidated();
      } else {
        engine.sql().control("SAVEPOINT vg_member");
      }
      boolean succeeded = false;
      try {
        DbVersion version = pending.get(transactions.actor()).head().next();
        var session =
            new WriteSession(
                connection,
                authorizer,
                new PrivilegedOperations(engine, authorizer),
                new ForeignKeysPragma(engine.sql(), authorizer),
                version);
        session.attributeTo(deadline);
        T value = runAsClient(work, session, version);
        engine.countCaptured((table, rows) -> rates.addLocalRows(table, session.user(), rows));
        var reports = new ArrayList<Runnable>();
        var result =
            new LocalResult<T>(
                value,
                transactions.recordVersion(
                    pending,
                    version,
                    session.reliesOnStoredRows(),
                    () -> session.changeReport().prepare(engine, reports)));
        succeeded = true;
        members++;
        afterCommit.addAll(reports);
        return result;
      } finally {
        engine.localEpoch().unpin();
        if (!first && connection.inTransaction()) {
          endMember(succeeded);
        }
      }
    }

    private void endMember(boolean succeeded) {
      boolean released = false;
      try {
        if (!succeeded) {
          engine.sql().control("ROLLBACK TO vg_member");
          if (authorizer.takeSchemaChange()) {
            engine.onSchemaRollback();
          }
        }
        engine.sql().control("RELEASE vg_member");
        released = true;
      } finally {
        if (!released) { // The member's state is unknown, so the whole group is rolled back.
          transactions.rollback();
        }
      }
    }

    /// Returns whether the SQLite transaction ended without [#commit], which also rolled back the
    /// members that had succeeded.
    public boolean isAborted() {
      return members > 0 && !connection.inTransaction();
    }

    /// Commits all members atomically. The stored version vector needs no update, because the local
    /// actor's entry is derived from the version log.
    public void commit() {
      if (members > 0) {
        transactions.commit(pending);
        begun = false;
        afterCommit.forEach(Runnable::run);
      }
    }

    /// Rolls back uncommitted work.
    @Override
    public void close() {
      if (begun) {
        begun = false;
        transactions.rollback();
      }
    }
  }

  private <T extends @Nullable Object, X extends Exception> T runAsClient(
      LocalWork<T, X> work, WriteSession session, DbVersion version) throws X {
    engine.sql().enforceForeignKeys(true);
    engine.sql().enforceChecks(true);
    engine.beginCapture(version);
    connection.lastInsertRowid(0); // Do not reveal the previous client's rowid.
    authorizer.enable();
    connection.limit(Limit.VALUE_BYTES, rowBytesMax);
    try {
      T value = work.run(session);
      authorizer.disable();
      if (connection.inTransaction()) {
        session.finish();
      }
      return value;
    } finally {
      Connections.limitRowSize(connection, false);
      authorizer.disable();
      authorizer.forbidSchemaChanges(null);
      engine.endCapture();
    }
  }
}

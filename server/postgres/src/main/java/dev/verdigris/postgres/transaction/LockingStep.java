package dev.verdigris.postgres.transaction;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.rows.Parameters;
import dev.verdigris.postgres.sql.command.Locking;
import dev.verdigris.postgres.sql.command.Locking.Policy;
import dev.verdigris.postgres.sql.command.Locking.Target;
import dev.verdigris.postgres.transaction.RowLocks.Lock;
import dev.verdigris.sqlite.Arguments;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.FunctionFlag;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.InteractiveTransaction;
import dev.verdigris.store.LocalSession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Runs a statement on the writer thread, provided that no other session has locked its rows.
///
/// Writes that do not wait for locks, such as those of HTTP clients and other nodes, are detected
/// when the transaction is replayed: the statement then reads the same rows with another result.
public final class LockingStep implements InteractiveTransaction.Step<WriterStep.Result> {
  private static final ScopedValue<LockingStep> RUNNING = ScopedValue.newInstance();
  private static final int ANY_ARGUMENT_COUNT = -1;

  /// Thrown, before the statement has had any effect, if the session must wait for a lock.
  static final class BlockedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Lock lock;

    BlockedException(Lock lock) {
      super(null, null, false, false);
      this.lock = lock;
    }

    Lock lock() {
      return lock;
    }
  }

  private final WriterStep statement;
  private final List<Locking.Query> queries;
  private final boolean acquires;
  private final RowLocks.Holder holder;

  /// The keys of the chosen rows, by slot. A slot is absent while its rows are being chosen.
  private final Map<Integer, Set<String>> chosen = new HashMap<>();

  private boolean hasRun;

  /// @param acquires false if the statement only waits for the locks of others
  LockingStep(
      WriterStep statement, List<Locking.Query> queries, boolean acquires, RowLocks.Holder holder) {
    this.statement = statement;
    this.queries = queries;
    this.acquires = acquires;
    this.holder = holder;
  }

  /// Registers the functions that locking statements call. Other connections than the writer's
  /// need them to compile those statements.
  public static void register(Connection connection) {
    Set<FunctionFlag> flags = Set.of(FunctionFlag.DIRECTONLY);
    connection.createFunction(
        Locking.KEY_FUNCTION,
        ANY_ARGUMENT_COUNT,
        flags,
        (arguments, result) -> result.setText(key(arguments)));
    connection.createFunction(
        Locking.FILTER_FUNCTION,
        2,
        flags,
        (arguments, result) ->
            result.setLong(
                RUNNING.isBound()
                        && RUNNING
                            .get()
                            .mayReturn(
                                (int) arguments.longAt(0), String.valueOf(arguments.textAt(1)))
                    ? 1
                    : 0));
  }

  private static String key(Arguments arguments) {
    var key = new StringBuilder();
    for (int i = 0; i < arguments.count(); i++) {
      byte[] bytes = arguments.blobAt(i);
      key.append(bytes == null ? "" : HexFormat.of().formatHex(bytes)).append(',');
    }
    return key.toString();
  }

  private boolean mayReturn(int slot, String key) {
    Set<String> keys = chosen.get(slot);
    return keys != null
        ? keys.contains(key)
        : queries.stream()
            .flatMap(query -> query.targets().stream())
            .filter(target -> target.slot() == slot && target.policy() == Policy.SKIP_LOCKED)
            .allMatch(
                target -> holder.isAvailable(new Lock(target.table(), key, target.strength())));
  }

  @Override
  public WriterStep.Result run(LocalSession session) {
    return ScopedValue.where(RUNNING, this)
        .call(() -> hasRun ? statement.run(session) : lockAndRun(session));
  }

  private WriterStep.Result lockAndRun(LocalSession session) {
    chosen.clear();
    var locks = new ArrayList<Lock>();
    for (Locking.Query query : queries) {
      new InsertedKeys.Scope(statement.keys())
          .call(() ->
              locks.addAll(
                  choose(session, query, RowLocks.LOCKS_MAX - holder.count() - locks.size())));
    }
    WriterStep.Result result = statement.run(session);
    holder.acquire(locks);
    hasRun = true;
    return result;
  }

  /// Chooses the rows of one query, and returns the locks to acquire.
  private Set<Lock> choose(LocalSession session, Locking.Query query, int locksMax) {
    var locks = new HashSet<Lock>();
    var keys = new HashMap<Integer, Set<String>>();
    try (Statement rows = session.prepare(query.sql())) {
      Parameters.bind(rows, statement.parameters());
      while (rows.step()) {
        int column = rows.columnCount() - query.targets().size();
        for (Target target : query.targets()) {
          var lock =
              new Lock(
                  target.table(), String.valueOf(rows.columnText(column++)), target.strength());
          requireAvailable(lock, target.policy());
          if (acquires) {
            locks.add(lock);
            keys.computeIfAbsent(target.slot(), _ -> new HashSet<>()).add(lock.key());
          }
        }
        if (locks.size() > locksMax) {
          throw new PgException(
              SqlStates.TOO_LARGE,
              "a transaction can lock at most "
                  + RowLocks.LOCKS_MAX
                  + " rows; lock fewer rows, or use LOCK TABLE");
        }
      }
    } catch (SqliteException failure) {
      throw failure(session, failure);
    }
    query
        .targets()
        .forEach(target -> chosen.put(target.slot(), keys.getOrDefault(target.slot(), Set.of())));
    return locks;
  }

  private PgException failure(LocalSession session, SqliteException failure) {
    if (failure.message().startsWith("no such column")) {
      try (Statement _ = session.prepare(statement.run().sql())) {
        return new PgException(
            SqlStates.NOT_SUPPORTED,
            "FOR UPDATE is not supported in a subquery that refers to the outer query; lock the"
                + " rows with a separate statement");
      } catch (SqliteException own) {
        return SqlStates.of(own, session.denialReason(), statement.run());
      }
    }
    return SqlStates.of(failure, session.denialReason());
  }

  private void requireAvailable(Lock lock, Policy policy) {
    if (!holder.isAvailable(lock)) {
      throw policy == Policy.NOWAIT
          ? new PgException(
              SqlStates.LOCK_NOT_AVAILABLE,
              "could not obtain lock on "
                  + (lock.key().equals(Locking.WHOLE_TABLE) ? "" : "row in ")
                  + "relation \""
                  + lock.table()
                  + '"')
          : new BlockedException(lock);
    }
  }

  @Override
  public long digest(WriterStep.Result result) {
    return statement.digest(result);
  }

  @Override
  public long bytes() {
    return statement.bytes();
  }
}

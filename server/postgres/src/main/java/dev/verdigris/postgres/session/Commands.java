package dev.verdigris.postgres.session;

import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.rows.BufferedRows;
import dev.verdigris.postgres.rows.Column;
import dev.verdigris.postgres.rows.Formats;
import dev.verdigris.postgres.rows.Parameters;
import dev.verdigris.postgres.rows.Rows;
import dev.verdigris.postgres.session.Portal.Execution;
import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.sql.command.PostgresCommand.Script;
import dev.verdigris.postgres.sql.pipeline.Tags;
import dev.verdigris.postgres.transaction.Transaction;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.postgres.wire.MessageWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Dispatches a session's SQL commands. It runs statements and manages the session's own state:
/// transactions, settings, prepared statements and cursors.
final class Commands {
  private final SessionState session;
  private final Executor executor;
  private final CopyExecutor copyExecutor;
  private final Transaction transaction;
  private final Variables variables;
  private final Map<String, Prepared> prepared = new HashMap<>();
  private final Map<String, Portal> portals =
      new LinkedHashMap<>(); // cheap to iterate after each message

  Commands(
      SessionState session,
      Executor executor,
      CopyExecutor copyExecutor,
      Transaction transaction,
      Variables variables) {
    this.session = session;
    this.executor = executor;
    this.copyExecutor = copyExecutor;
    this.transaction = transaction;
    this.variables = variables;
  }

  /// Returns the prepared statements by name. The unnamed statement has the empty string as its
  /// name.
  Map<String, Prepared> prepared() {
    return prepared;
  }

  Collection<Portal> portals() {
    return portals.values();
  }

  Prepared prepared(String name) {
    Prepared found = prepared.get(name);
    if (found == null) {
      throw new PgException("26000", "prepared statement \"" + name + "\" does not exist");
    }
    return found;
  }

  Portal portal(String name) {
    Portal found = portals.get(name);
    if (found == null) {
      throw new PgException("34000", "portal \"" + name + "\" does not exist");
    }
    return found;
  }

  /// Returns whether the portal holds a write statement that has not run yet and cannot block.
  boolean isWrite(@Nullable String portal) {
    Portal found = portals.get(portal);
    return found != null
        && found.execution() == null
        && found.command() instanceof Run run
        && run.writes()
        && !executor.locks().mayWait(run);
  }

  /// @throws PgException if a portal with this name is already open; the unnamed portal is replaced
  ///     instead
  void open(String name, Portal portal) {
    if (!name.isEmpty() && portals.containsKey(name)) {
      throw new PgException("42P03", "cursor \"" + name + "\" already exists");
    }
    close(name);
    portals.put(name, portal);
  }

  void close(String portal) {
    Portal previous = portals.remove(portal);
    if (previous != null) {
      previous.close();
    }
  }

  /// Releases everything that is scoped to the transaction.
  ///
  /// @param isCommitted whether the transaction committed
  void endTransaction(boolean isCommitted) {
    portals
        .values()
        .removeIf(portal -> {
          if (!portal.isHeld()) {
            portal.close();
          }
          return !portal.isHeld();
        });
    executor.endTransaction();
    variables.endTransaction(isCommitted);
  }

  /// Starts the portal's command. Unless the command returns rows, it is complete when this method
  /// returns.
  ///
  /// @param isOnlyStatement whether the command is the only statement of its transaction
  Execution start(Portal portal, boolean isOnlyStatement) throws IOException {
    PostgresCommand command = portal.command();
    rejectIfTransactionFailed(command);
    return switch (command) {
      case null -> Execution.done("");
      case Run run -> executor.start(run, portal, isOnlyStatement);
      case Script script -> run(script, isOnlyStatement);
      case PostgresCommand.Truncate(List<String> tables) -> {
        executor.truncate(tables, isOnlyStatement);
        yield Execution.done("TRUNCATE TABLE");
      }
      case PostgresCommand.Begin begin -> begin(begin);
      case PostgresCommand.Commit(boolean chain) -> end(transaction::commit, chain);
      case PostgresCommand.Rollback(boolean chain) -> end(this::rollback, chain);
      case PostgresCommand.Savepoint(String name) -> savepoint(name);
      case PostgresCommand.RollbackTo(String name) -> {
        boolean exists = transaction.rollbackTo(name);
        executor.locks().rollbackTo(name);
        yield requireSavepoint(exists, name, "ROLLBACK");
      }
      case PostgresCommand.Release(String name) -> {
        executor.locks().release(name);
        yield requireSavepoint(transaction.release(name), name, "RELEASE");
      }
      case PostgresCommand.Set(String name, String value, boolean local) -> {
        if (local) {
          warnOutsideTransaction("SET LOCAL", isOnlyStatement);
        }
        variables.set(name, value, local);
        String warning =
            value == null ? null : ParameterSupport.warningFor(name, value, variables.dialect());
        if (warning != null) {
          session.sendWarning(warning);
        }
        yield Execution.done("SET");
      }
      case PostgresCommand.SetTransaction modes -> {
        if (!modes.session()) {
          warnOutsideTransaction("SET TRANSACTION", isOnlyStatement);
        }
        setModes(modes.session() ? Variables.DEFAULT : "", modes.readOnly(), modes.isolation());
        yield Execution.done("SET");
      }
      case PostgresCommand.Show(String name) -> show(name);
      case PostgresCommand.ForeignKeys(Boolean isEnforced) ->
          isEnforced == null
              ? showForeignKeys(portal, isOnlyStatement)
              : setForeignKeys(isEnforced);
      case PostgresCommand.Reset(String name) -> {
        reset(name);
        yield Execution.done("RESET");
      }
      case PostgresCommand.Discard(String what) -> discard(what);
      case PostgresCommand.Prepare prepare -> prepare(prepare);
      case PostgresCommand.Execute execute -> execute(execute, portal, isOnlyStatement);
      case PostgresCommand.Deallocate(String name) -> deallocate(name);
      case PostgresCommand.Declare declare -> declare(declare);
      case PostgresCommand.Fetch fetch -> fetch(fetch, portal.formats());
      case PostgresCommand.CloseCursor(String name) -> closeCursor(name);
      case PostgresCommand.CopyIn copy -> copyExecutor.start(copy);
      case PostgresCommand.CopyOut copy -> copyExecutor.start(copy, portal);
      case PostgresCommand.NoOp(String tag, String remark) -> {
        if (remark != null) {
          session.sendInfoNotice(remark);
        }
        yield Execution.done(tag);
      }
      case PostgresCommand.Unsupported(String message, String sqlState) ->
          throw new PgException(sqlState, message);
    };
  }

  private Execution run(Script script, boolean isOnlyStatement) throws IOException {
    List<PostgresCommand> steps = script.planner().plan(executor::evaluate);
    String tag = script.tag();
    for (PostgresCommand step : steps) {
      try (var portal = new Portal(step, List.of(), Formats.TEXT, null)) {
        Execution execution = start(portal, isOnlyStatement && steps.size() == 1);
        portal.start(execution);
        if (script.tag().equals(Tags.CREATE_TABLE_AS) && execution.tag().startsWith("INSERT")) {
          tag = execution.tag().replace("INSERT 0", "SELECT");
        }
      } catch (PgException failure) {
        String advice = script.violationAdvice();
        throw advice != null && failure.sqlState().startsWith("23")
            ? new PgException(SqlStates.NOT_SUPPORTED, advice)
            : failure;
      }
    }
    return Execution.done(tag);
  }

  private void rejectIfTransactionFailed(@Nullable PostgresCommand command) {
    if (!transaction.hasFailed()) {
      return;
    }
    switch (command) {
      case PostgresCommand.Commit _, PostgresCommand.Rollback _, PostgresCommand.RollbackTo _ -> {}
      case null, default ->
          throw new PgException(
              SqlStates.FAILED_TRANSACTION,
              "current"
                  + " transaction is aborted, commands ignored until end of transaction block");
    }
  }

  // Transactions.

  private Execution begin(PostgresCommand.Begin begin) {
    if (!transaction.begin()) {
      session.sendWarning("there is already a transaction in progress");
    }
    setModes("", begin.readOnly(), begin.isolation());
    executor.transactionStart();
    return Execution.done("BEGIN");
  }

  private void setModes(String prefix, @Nullable Boolean readOnly, @Nullable String isolation) {
    if (readOnly != null) {
      variables.set(prefix + Variables.READ_ONLY, readOnly ? "on" : "off", false);
    }
    if (isolation != null) {
      variables.set(prefix + Variables.ISOLATION, isolation, false);
    }
  }

  private void warnOutsideTransaction(String commandName, boolean isOnlyStatement) {
    if (isOnlyStatement && !transaction.isOpen()) {
      session.sendWarning(commandName + " can only be used in transaction blocks");
    }
  }

  private interface Completion {
    /// Ends the transaction and returns whether it committed.
    boolean run();
  }

  private boolean rollback() {
    transaction.rollback();
    return false;
  }

  private Execution end(Completion completion, boolean chain) {
    if (!transaction.isOpen()) {
      session.sendWarning("there is no transaction in progress");
    }
    boolean readOnly = variables.isReadOnly();
    String isolation = variables.get(Variables.ISOLATION);
    boolean isCommitted = false;
    try {
      isCommitted = completion.run();
    } finally {
      endTransaction(isCommitted);
    }
    if (chain) {
      transaction.begin();
      setModes("", readOnly, isolation);
    }
    return Execution.done(isCommitted ? "COMMIT" : "ROLLBACK");
  }

  private Execution savepoint(String name) {
    if (!transaction.isOpen()) {
      throw new PgException("25P01", "SAVEPOINT can only be used in transaction blocks");
    }
    transaction.savepoint(name);
    executor.locks().savepoint(name);
    return Execution.done("SAVEPOINT");
  }

  private static Execution requireSavepoint(boolean exists, String savepoint, String tag) {
    if (!exists) {
      throw new PgException("3B001", "savepoint \"" + savepoint + "\" does not exist");
    }
    return Execution.done(tag);
  }

  // Settings.

  private Execution show(String name) {
    String value = variables.get(name);
    if (value == null) {
      throw new PgException("42704", "unrecognized configuration parameter \"" + name + '"');
    }
    return textResult(name, List.of(value));
  }

  private static Execution textResult(String column, List<String> values) {
    var rows = new BufferedRows.Buffer();
    MessageWriter out = rows.messages();
    try {
      for (String value : values) {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        out.begin('D').int16(1).int32(utf8.length).put(utf8).end();
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return new Execution(
        List.of(new Column(column, PgType.TEXT)),
        Formats.TEXT,
        new BufferedRows(rows.bytes()),
        "SHOW",
        false);
  }

  private Execution showForeignKeys(Portal portal, boolean isOnlyStatement) {
    String query = "SELECT " + (transaction.enforcesForeignKeys() ? 1 : 0) + " AS foreign_keys";
    return executor.start(Run.of("SELECT", query), portal, isOnlyStatement);
  }

  private Execution setForeignKeys(boolean isEnforced) {
    if (!isEnforced) {
      executor.requirePermission("UPDATE");
    }
    transaction.setForeignKeys(isEnforced);
    return Execution.done("PRAGMA");
  }

  private void reset(@Nullable String name) {
    if (name == null) {
      variables.resetAll();
      transaction.resetForeignKeys();
    } else {
      variables.set(name, null, false);
    }
  }

  private Execution discard(String target) {
    String keyword = target.toUpperCase(Locale.ROOT);
    if (keyword.equals("ALL")) {
      if (transaction.isOpen()) {
        throw new PgException("25001", "DISCARD ALL cannot run inside a transaction block");
      }
      reset(null);
      prepared.clear();
      closeCursor(null);
      executor.releaseAdvisoryLocks();
    }
    if (keyword.equals("ALL") || keyword.equals("SEQUENCES")) {
      executor.clearInsertedKeys();
    }
    return Execution.done("DISCARD " + keyword);
  }

  // Prepared statements and cursors that are managed with SQL commands.

  private Execution prepare(PostgresCommand.Prepare prepare) {
    if (prepared.containsKey(prepare.name())) {
      throw new PgException(
          "42P05", "prepared statement \"" + prepare.name() + "\" already exists");
    }
    prepared.put(
        prepare.name(),
        session.prepareNamed(prepare, prepare.types().stream().map(Commands::type).toList()));
    return Execution.done("PREPARE");
  }

  private static PgType type(String name) {
    PgType type = PgType.ofName(name);
    if (type == null) {
      throw new PgException("42704", "type \"" + name + "\" does not exist");
    }
    return type;
  }

  private Execution execute(
      PostgresCommand.Execute execute, Portal outerPortal, boolean isOnlyStatement)
      throws IOException {
    Prepared statement = prepared(execute.name());
    Run arguments = execute.arguments();
    List<Value> values = arguments == null ? List.of() : executor.querySingleRow(arguments);
    if (values.size() != statement.parameters().size()) {
      throw new PgException(
          SqlStates.SYNTAX_ERROR,
          "wrong number of parameters for prepared"
              + " statement \""
              + execute.name()
              + "\": "
              + values.size()
              + " instead of "
              + statement.parameters().size());
    }
    if (arguments != null && variables.dialect() == Dialect.POSTGRES) {
      values =
          Parameters.converted(
              values, arguments.outputs(), statement.parameters(), variables.timeZone());
    }
    var current = new Portal(statement, values, outerPortal.formats());
    session.retranslate(current);
    return start(
        new Portal(current.command(), values, outerPortal.formats(), null), isOnlyStatement);
  }

  private Execution deallocate(@Nullable String name) {
    if (name == null) {
      prepared.clear();
      return Execution.done("DEALLOCATE ALL");
    }
    prepared(name);
    prepared.remove(name);
    return Execution.done("DEALLOCATE");
  }

  /// Declares a cursor. Its query starts at the first `FETCH`, in the result format requested then.
  /// A `WITH HOLD` cursor starts immediately, because it must be running before the transaction
  /// ends.
  private Execution declare(PostgresCommand.Declare declare) throws IOException {
    if (!transaction.isOpen() && !declare.hold()) {
      throw new PgException("25P01", "DECLARE CURSOR can only be used in transaction blocks");
    }
    List<Column> columns = session.prepare(declare.query(), List.of()).columns();
    var cursor = new Portal(declare.query(), List.of(), Formats.TEXT, columns, declare.hold());
    open(declare.name(), cursor);
    if (declare.hold()) {
      cursor.startMeasuring();
      cursor.start(start(cursor, false));
      cursor.stopMeasuring();
    }
    return Execution.done("DECLARE CURSOR");
  }

  List<Column> cursorColumns(String name) {
    List<Column> columns = portal(name).described();
    return columns == null ? List.of() : columns;
  }

  private Execution cursor(String name, Formats formats) throws IOException {
    Portal cursor = portal(name);
    Execution execution = cursor.execution();
    if (execution == null) {
      execution =
          start(
              new Portal(cursor.command(), cursor.parameters(), formats, cursor.described()),
              false);
      cursor.start(execution);
    }
    return execution;
  }

  private Execution fetch(PostgresCommand.Fetch fetch, Formats formats) throws IOException {
    Portal portal = portal(fetch.name());
    portal.startMeasuring();
    Execution cursor = cursor(fetch.name(), formats);
    Rows next =
        new Rows() {
          private long remaining = fetch.count();

          @Override
          public long send(MessageWriter out, long max) throws IOException {
            long sent = cursor.rows().send(out, Math.min(remaining, max));
            portal.stopMeasuring();
            remaining -= sent;
            return sent;
          }

          @Override
          public void close() {
            remaining = 0; // the cursor stays open
          }
        };
    if (fetch.move()) {
      return Execution.done("MOVE " + skipRows(next));
    }
    return new Execution(cursor.columns(), cursor.formats(), next, "FETCH", true);
  }

  private static long skipRows(Rows rows) {
    try {
      return rows.send(new MessageWriter(OutputStream.nullOutputStream()), Long.MAX_VALUE);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private Execution closeCursor(@Nullable String name) {
    if (name == null) {
      new ArrayList<>(portals.keySet())
          .stream().filter(each -> !each.isEmpty()).forEach(this::close);
      return Execution.done("CLOSE CURSOR ALL");
    }
    portal(name);
    close(name);
    return Execution.done("CLOSE CURSOR");
  }
}

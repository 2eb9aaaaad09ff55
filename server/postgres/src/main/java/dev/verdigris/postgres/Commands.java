package dev.verdigris.postgres;

import dev.verdigris.postgres.Portal.Started;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.types.Value;
import dev.verdigris.postgres.wire.Outgoing;
import dev.verdigris.sql.postgres.PostgresCommand;
import dev.verdigris.sql.postgres.PostgresCommand.Run;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Does what clients say in SQL: runs statements, and keeps what is about the session itself, as
/// transactions, settings, prepared statements and cursors.
final class Commands {
  private final SessionState session;
  private final Executor executor;
  private final Copying copying;
  private final Transaction transaction;
  private final Variables variables;
  private final Map<String, Prepared> prepared = new HashMap<>();
  private final Map<String, Portal> portals = new HashMap<>();

  Commands(
      SessionState session,
      Executor executor,
      Copying copying,
      Transaction transaction,
      Variables variables) {
    this.session = session;
    this.executor = executor;
    this.copying = copying;
    this.transaction = transaction;
    this.variables = variables;
  }

  /// By the names that clients give them; the one without is called ``.
  Map<String, Prepared> prepared() {
    return prepared;
  }

  Prepared prepared(String name) {
    Prepared found = prepared.get(name);
    if (found == null) {
      throw new PgError("26000", "prepared statement \"" + name + "\" does not exist");
    }
    return found;
  }

  Portal portal(String name) {
    Portal found = portals.get(name);
    if (found == null) {
      throw new PgError("34000", "portal \"" + name + "\" does not exist");
    }
    return found;
  }

  /// Whether a portal holds a statement that writes and has not run yet.
  boolean isWrite(@Nullable String portal) {
    Portal found = portals.get(portal);
    return found != null
        && found.started() == null
        && found.command() instanceof Run run
        && Executor.writes(run);
  }

  /// @throws PgError if one of that name is open, but for the one without a name
  void open(String name, Portal portal) {
    if (!name.isEmpty() && portals.containsKey(name)) {
      throw new PgError("42P03", "cursor \"" + name + "\" already exists");
    }
    close(name);
    portals.put(name, portal);
  }

  void close(String portal) {
    Portal former = portals.remove(portal);
    if (former != null) {
      former.close();
    }
  }

  /// Ends what lives no longer than a transaction.
  ///
  /// @param isKept whether what it has done is
  void endTransaction(boolean isKept) {
    portals
        .values()
        .removeIf(
            portal -> {
              if (!portal.isHeld()) {
                portal.close();
              }
              return !portal.isHeld();
            });
    executor.endTransaction();
    variables.endTransaction(isKept);
  }

  /// Begins to run what a portal holds; only what gives rows has not ended when this returns.
  ///
  /// @param isAlone whether nothing else belongs to its transaction
  Started start(Portal portal, boolean isAlone) throws IOException {
    PostgresCommand command = portal.command();
    requireLife(command);
    return switch (command) {
      case null -> Started.done("");
      case Run run -> executor.start(run, portal, isAlone);
      case PostgresCommand.Begin begin -> begin(begin);
      case PostgresCommand.Commit(boolean chain) -> end(transaction::commit, chain);
      case PostgresCommand.Rollback(boolean chain) -> end(this::rollback, chain);
      case PostgresCommand.Savepoint(String name) -> savepoint(name);
      case PostgresCommand.RollbackTo(String name) ->
          found(transaction.rollbackTo(name), name, "ROLLBACK");
      case PostgresCommand.Release(String name) ->
          found(transaction.release(name), name, "RELEASE");
      case PostgresCommand.Set(String name, String value, boolean local) -> {
        if (local) {
          wantTransaction("SET LOCAL", isAlone);
        }
        variables.set(name, value, local);
        yield Started.done("SET");
      }
      case PostgresCommand.SetTransaction modes -> {
        if (!modes.session()) {
          wantTransaction("SET TRANSACTION", isAlone);
        }
        setModes(modes.session() ? Variables.DEFAULT : "", modes.readOnly(), modes.isolation());
        yield Started.done("SET");
      }
      case PostgresCommand.Show(String name) -> show(name);
      case PostgresCommand.Reset(String name) -> {
        reset(name);
        yield Started.done("RESET");
      }
      case PostgresCommand.Discard(String what) -> discard(what);
      case PostgresCommand.Prepare prepare -> prepare(prepare);
      case PostgresCommand.Execute execute -> execute(execute, portal, isAlone);
      case PostgresCommand.Deallocate(String name) -> deallocate(name);
      case PostgresCommand.Declare declare -> declare(declare);
      case PostgresCommand.Fetch fetch -> fetch(fetch, portal.formats());
      case PostgresCommand.CloseCursor(String name) -> closeCursor(name);
      case PostgresCommand.CopyIn copy -> copying.start(copy);
      case PostgresCommand.CopyOut copy -> copying.start(copy, portal);
      case PostgresCommand.Nothing(String tag, String remark) -> {
        if (remark != null) {
          session.remark(remark);
        }
        yield Started.done(tag);
      }
      case PostgresCommand.Unsupported(String message) ->
          throw new PgError(SqlStates.NOT_SUPPORTED, message);
    };
  }

  private void requireLife(@Nullable PostgresCommand command) {
    if (!transaction.hasFailed()) {
      return;
    }
    switch (command) {
      case PostgresCommand.Commit _, PostgresCommand.Rollback _, PostgresCommand.RollbackTo _ -> {}
      case null, default ->
          throw new PgError(
              SqlStates.FAILED_TRANSACTION,
              "current"
                  + " transaction is aborted, commands ignored until end of transaction block");
    }
  }

  // Transactions.

  private Started begin(PostgresCommand.Begin begin) {
    if (!transaction.begin()) {
      session.notice("there is already a transaction in progress");
    }
    setModes("", begin.readOnly(), begin.isolation());
    return Started.done("BEGIN");
  }

  private void setModes(String prefix, @Nullable Boolean readOnly, @Nullable String isolation) {
    if (readOnly != null) {
      variables.set(prefix + Variables.READ_ONLY, readOnly ? "on" : "off", false);
    }
    if (isolation != null) {
      variables.set(prefix + Variables.ISOLATION, isolation, false);
    }
  }

  private void wantTransaction(String what, boolean isAlone) {
    if (isAlone && !transaction.isOpen()) {
      session.notice(what + " can only be used in transaction blocks");
    }
  }

  private interface End {
    /// Whether all that was done is kept.
    boolean run();
  }

  private boolean rollback() {
    transaction.rollback();
    return false;
  }

  private Started end(End how, boolean chain) {
    if (!transaction.isOpen()) {
      session.notice("there is no transaction in progress");
    }
    boolean readOnly = variables.isReadOnly();
    String isolation = variables.get(Variables.ISOLATION);
    boolean isKept = false;
    try {
      isKept = how.run();
    } finally {
      endTransaction(isKept);
    }
    if (chain) {
      transaction.begin();
      setModes("", readOnly, isolation);
    }
    return Started.done(isKept ? "COMMIT" : "ROLLBACK");
  }

  private Started savepoint(String name) {
    if (!transaction.isOpen()) {
      throw new PgError("25P01", "SAVEPOINT can only be used in transaction blocks");
    }
    transaction.savepoint(name);
    return Started.done("SAVEPOINT");
  }

  private static Started found(boolean isThere, String savepoint, String tag) {
    if (!isThere) {
      throw new PgError("3B001", "savepoint \"" + savepoint + "\" does not exist");
    }
    return Started.done(tag);
  }

  // Settings.

  private Started show(String name) {
    String value = variables.get(name);
    if (value == null) {
      throw new PgError("42704", "unrecognized configuration parameter \"" + name + '"');
    }
    return texts(name, List.of(value));
  }

  private static Started texts(String column, List<String> values) {
    var rows = new BufferedRows.Gathering();
    Outgoing out = rows.messages();
    try {
      for (String value : values) {
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        out.begin('D').int16(1).int32(utf8.length).put(utf8).end();
      }
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return new Started(
        List.of(new Column(column, PgType.TEXT)),
        Formats.TEXT,
        new BufferedRows(rows.bytes()),
        "SHOW",
        false);
  }

  private void reset(@Nullable String name) {
    if (name == null) {
      variables.resetAll();
    } else {
      variables.set(name, null, false);
    }
  }

  private Started discard(String what) {
    String words = what.toUpperCase(Locale.ROOT);
    if (words.equals("ALL")) {
      if (transaction.isOpen()) {
        throw new PgError("25001", "DISCARD ALL cannot run inside a transaction block");
      }
      reset(null);
      prepared.clear();
      closeCursor(null);
    }
    if (words.equals("ALL") || words.equals("SEQUENCES")) {
      executor.forgetKeys();
    }
    return Started.done("DISCARD " + words);
  }

  // Prepared statements and cursors that SQL names.

  private Started prepare(PostgresCommand.Prepare prepare) {
    if (prepared.containsKey(prepare.name())) {
      throw new PgError("42P05", "prepared statement \"" + prepare.name() + "\" already exists");
    }
    prepared.put(
        prepare.name(),
        session.prepare(
            prepare.statement(), prepare.types().stream().map(Commands::type).toList()));
    return Started.done("PREPARE");
  }

  private static PgType type(String name) {
    PgType type = PgType.ofName(name);
    if (type == null) {
      throw new PgError("42704", "type \"" + name + "\" does not exist");
    }
    return type;
  }

  private Started execute(PostgresCommand.Execute execute, Portal asked, boolean isAlone)
      throws IOException {
    Prepared statement = prepared(execute.name());
    Run arguments = execute.arguments();
    List<Value> values = arguments == null ? List.of() : executor.row(arguments);
    if (values.size() != statement.parameters().size()) {
      throw new PgError(
          SqlStates.SYNTAX_ERROR,
          "wrong number of parameters for prepared"
              + " statement \""
              + execute.name()
              + "\": "
              + values.size()
              + " instead of "
              + statement.parameters().size());
    }
    return start(new Portal(statement.command(), values, asked.formats(), null), isAlone);
  }

  private Started deallocate(@Nullable String name) {
    if (name == null) {
      prepared.clear();
      return Started.done("DEALLOCATE ALL");
    }
    prepared(name);
    prepared.remove(name);
    return Started.done("DEALLOCATE");
  }

  /// A cursor begins with the first rows that are fetched, in the form that is wanted then; one
  /// that outlives the transaction must have begun before its end.
  private Started declare(PostgresCommand.Declare declare) throws IOException {
    if (!transaction.isOpen() && !declare.hold()) {
      throw new PgError("25P01", "DECLARE CURSOR can only be used in transaction blocks");
    }
    List<Column> columns = session.prepare(declare.query(), List.of()).columns();
    var cursor = new Portal(declare.query(), List.of(), Formats.TEXT, columns, declare.hold());
    open(declare.name(), cursor);
    if (declare.hold()) {
      cursor.start(start(cursor, false));
    }
    return Started.done("DECLARE CURSOR");
  }

  List<Column> cursorColumns(String name) {
    List<Column> columns = portal(name).described();
    return columns == null ? List.of() : columns;
  }

  private Started cursor(String name, Formats formats) throws IOException {
    Portal cursor = portal(name);
    Started started = cursor.started();
    if (started == null) {
      started =
          start(
              new Portal(cursor.command(), cursor.parameters(), formats, cursor.described()),
              false);
      cursor.start(started);
    }
    return started;
  }

  private Started fetch(PostgresCommand.Fetch fetch, Formats formats) throws IOException {
    Started cursor = cursor(fetch.name(), formats);
    Rows next =
        new Rows() {
          private long left = fetch.count();

          @Override
          public long send(Outgoing out, long max) throws IOException {
            long sent = cursor.rows().send(out, Math.min(left, max));
            left -= sent;
            return sent;
          }

          @Override
          public void close() {
            left = 0; // the cursor stays
          }
        };
    if (fetch.move()) {
      return Started.done("MOVE " + passOver(next));
    }
    return new Started(cursor.columns(), cursor.formats(), next, "FETCH", true);
  }

  private static long passOver(Rows rows) {
    try {
      return rows.send(new Outgoing(OutputStream.nullOutputStream()), Long.MAX_VALUE);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  private Started closeCursor(@Nullable String name) {
    if (name == null) {
      new ArrayList<>(portals.keySet())
          .stream().filter(each -> !each.isEmpty()).forEach(this::close);
      return Started.done("CLOSE CURSOR ALL");
    }
    portal(name);
    close(name);
    return Started.done("CLOSE CURSOR");
  }
}

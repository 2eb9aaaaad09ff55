package dev.verdigris.postgres;

import dev.verdigris.access.Role;
import dev.verdigris.postgres.Portal.Started;
import dev.verdigris.postgres.StartupHandshake.LogIn;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.wire.Incoming;
import dev.verdigris.postgres.wire.Outgoing;
import dev.verdigris.postgres.wire.ProtocolViolation;
import dev.verdigris.sql.postgres.PostgresCommand;
import dev.verdigris.sql.postgres.PostgresCommand.Run;
import dev.verdigris.store.ClientReader;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// One client that has logged in, from its first statement to its last. Runs on a thread of its
/// own.
///
/// Sources: postgresql.org/docs/current/protocol-flow.html.
final class Session implements SessionState {
  private static final Logger LOG = System.getLogger(Session.class.getName());

  /// What gathers for the client while the writer waits for us.
  private static final int HELD_BYTES_MAX = 1 << 20;

  private final BackendHandle desk;
  private final ListenerConfig listener;
  private final Incoming in;
  private final Outgoing out;
  private final Interruption interruption;
  private final Transaction transaction;
  private final UncommittedTables uncommitted;
  private final Variables variables;
  private final Preparer preparer;
  private final Executor executor;
  private final Commands commands;
  private boolean skipsToSync;
  private boolean isAtWriter;

  Session(
      BackendHandle desk,
      LogIn client,
      ListenerConfig listener,
      ClientReader reader,
      Services services) {
    this.desk = desk;
    this.listener = listener;
    this.in = client.wire().in();
    this.out = client.wire().out();
    this.interruption = desk.interruption();
    this.transaction = new Transaction(services.store(), interruption, services.listener());
    this.variables =
        new Variables(
            desk.identity().name(), may(Role.ADMIN), listener.isReadOnly(), client.parameters());
    this.uncommitted = new UncommittedTables(transaction);
    var tables = new KnownTables(reader.connection(), uncommitted);
    var catalogs =
        new SessionCatalogs(services, reader.connection(), desk, client.database(), variables);
    this.preparer = new Preparer(reader, tables, uncommitted, catalogs);
    this.executor =
        new Executor(this, reader, tables, transaction, variables, catalogs, services.listener());
    this.commands =
        new Commands(
            this,
            executor,
            new Copying(
                in,
                out,
                listener.messageBytesMax(),
                services.spillFolder(),
                tables,
                interruption,
                transaction,
                executor),
            transaction,
            variables);
  }

  @Override
  public boolean isReadOnly() {
    return listener.isReadOnly();
  }

  @Override
  public boolean may(Role needed) {
    return desk.identity().may(needed);
  }

  @Override
  public void notice(String message) {
    tell("WARNING", "01000", message);
  }

  @Override
  public void remark(String message) {
    tell("NOTICE", "00000", message);
  }

  private void tell(String severity, String sqlState, String message) {
    if (variables.wants(severity)) {
      try {
        ErrorResponseWriter.notice(out, severity, sqlState, message);
      } catch (IOException gone) {
        throw new ClientGone(gone);
      }
    }
  }

  /// Serves the client until it leaves, or has to.
  void run() throws IOException {
    tellSettings();
    out.begin('K').int32(desk.number()).int32(desk.secret()).end();
    ready();
    try {
      char kind = next();
      while (kind != 0 && kind != 'X') {
        serve(kind);
        kind = next();
      }
    } finally {
      transaction.rollback();
      transaction.answered();
      commands.endTransaction(false);
      uncommitted.close();
      executor.endSession();
    }
  }

  private void tellSettings() throws IOException {
    for (Map.Entry<String, String> setting : variables.news().entrySet()) {
      out.begin('S').string(setting.getKey()).string(setting.getValue()).end();
    }
  }

  /// Waits for the next message; from there until it has come, others may end the session.
  private char next() throws IOException {
    if (in.nextWhole() != 0) {
      return in.next(listener.messageBytesMax());
    }
    out.flush();
    transaction.answered();
    desk.rest(transaction.isOpen());
    char kind = in.next(listener.messageBytesMax());
    desk.work();
    return kind;
  }

  private void serve(char kind) throws IOException {
    interruption.begin(variables.statementTimeout());
    if (skipsToSync && kind != 'S' && kind != 'Q') {
      return;
    }
    try {
      if (kind != 'S' && interruption.isDue()) { // many short statements end as well
        throw interruption.error();
      }
      switch (kind) {
        case 'Q' -> simple(in.string());
        case 'P' -> parse();
        case 'B' -> bind();
        case 'D' -> describe();
        case 'E' -> execute();
        case 'C' -> close();
        case 'S' -> sync();
        case 'H' -> out.flush();
        case 'd', 'c', 'f' -> {} // what is left of a COPY that has failed
        case 'F' ->
            throw new PgError(
                SqlStates.NOT_SUPPORTED,
                "function calls by their number are not supported: use SELECT");
        default -> throw new ProtocolViolation("invalid frontend message type " + (int) kind);
      }
    } catch (RuntimeException
        | CharacterCodingException
        | StackOverflowError
        | OutOfMemoryError failure) {
      fail(failure, kind);
    }
  }

  private void fail(Throwable failure, char kind) throws IOException {
    PgError error = told(failure);
    transaction.fail();
    endUnlessOpen(false);
    if (error.isFatal()) {
      throw error; // whoever runs the session tells the client
    }
    ErrorResponseWriter.error(out, error);
    if (kind == 'Q' || kind == 'S') {
      skipsToSync = false;
      ready();
    } else {
      skipsToSync = true;
    }
  }

  private PgError told(Throwable failure) {
    if (failure instanceof ProtocolViolation violation) {
      return PgError.fatal(SqlStates.PROTOCOL_VIOLATION, String.valueOf(violation.getMessage()));
    }
    if (failure instanceof CharacterCodingException) {
      return new PgError("22021", "invalid byte sequence for encoding \"UTF8\"");
    }
    if (failure instanceof StackOverflowError) {
      return SqlStates.tooDeep();
    }
    if (failure instanceof OutOfMemoryError) {
      return new PgError("53200", "out of memory: the node's heap has no room for this");
    }
    if (failure instanceof ClientGone gone) {
      throw gone;
    }
    PgError error = failure instanceof RuntimeException unchecked ? SqlStates.of(unchecked) : null;
    if (error == null) {
      LOG.log(Level.ERROR, "a statement over PostgreSQL's protocol failed", failure);
      return new PgError(SqlStates.INTERNAL, "internal error: the node's log says more");
    }
    return error.sqlState().equals(SqlStates.CANCELED) ? interruption.error() : error;
  }

  private void endUnlessOpen(boolean isKept) {
    if (!transaction.isOpen()) {
      commands.endTransaction(isKept);
    }
  }

  private void ready() throws IOException {
    tellSettings();
    out.begin('Z').int8(transaction.status()).end();
  }

  // The simple way: one text, all of it at once.

  private void simple(String text) throws IOException {
    skipsToSync = false;
    commands.close("");
    refresh();
    List<PostgresCommand> statements = preparer.read(text);
    if (statements.isEmpty()) {
      out.begin('I').end();
    }
    boolean isAlone = statements.size() == 1;
    for (PostgresCommand statement : statements) {
      try (var portal = new Portal(statement, List.of(), Formats.TEXT, null)) {
        Started started = commands.start(portal, isAlone);
        portal.start(started);
        if (!started.columns().isEmpty()) {
          Column.describe(out, started.columns(), started.formats());
        }
        complete(started, started.rows().send(out, Long.MAX_VALUE));
      }
    }
    transaction.endImplicit();
    endUnlessOpen(true);
    ready();
  }

  /// Notices a new schema. Who holds an old state of the database goes on with what it has.
  private void refresh() {
    if (!executor.holdsState()) {
      preparer.refresh();
    }
  }

  private void complete(Started started, long sent) throws IOException {
    out.begin('C').string(started.countsRows() ? started.tag() + " " + sent : started.tag()).end();
  }

  // The extended way: parse, bind, execute, each by itself.

  private void parse() throws IOException {
    String name = in.string();
    String text = in.string();
    var given = new ArrayList<PgType>();
    for (int left = in.int16() & 0xffff; left > 0; left--) {
      int oid = in.int32();
      PgType type = oid == 0 ? PgType.UNKNOWN : PgType.ofOid(oid);
      given.add(type == null ? PgType.UNKNOWN : type);
    }
    if (name.isEmpty()) {
      commands.prepared().remove(name); // also if this one fails
    }
    refresh();
    List<PostgresCommand> statements = preparer.read(text);
    if (statements.size() > 1) {
      throw new PgError(
          SqlStates.SYNTAX_ERROR, "cannot insert multiple commands into a prepared statement");
    }
    if (!name.isEmpty() && commands.prepared().containsKey(name)) {
      throw new PgError("42P05", "prepared statement \"" + name + "\" already exists");
    }
    commands
        .prepared()
        .put(name, statements.isEmpty() ? Prepared.EMPTY : prepare(statements.getFirst(), given));
    out.begin('1').end();
  }

  @Override
  public Prepared prepare(PostgresCommand command, List<PgType> given) {
    return switch (command) {
      case Run run -> preparer.prepare(run, given);
      case PostgresCommand.Show(String name) ->
          new Prepared(command, List.of(), List.of(new Column(name, PgType.TEXT)));
      case PostgresCommand.Execute(String name, Run _) ->
          new Prepared(command, List.of(), commands.prepared(name).columns());
      case PostgresCommand.Fetch(String name, long _, boolean move) ->
          new Prepared(command, List.of(), move ? List.of() : commands.cursorColumns(name));
      default -> new Prepared(command, List.of(), List.of());
    };
  }

  private void bind() throws IOException {
    String portal = in.string();
    Prepared statement = commands.prepared(in.string());
    var values = Parameters.read(in, Formats.read(in), statement.parameters());
    Formats formats = Formats.read(in);
    commands.open(portal, new Portal(statement.command(), values, formats, statement.columns()));
    out.begin('2').end();
  }

  private void describe() throws IOException {
    boolean isStatement = in.int8() == 'S';
    String name = in.string();
    if (isStatement) {
      Prepared statement = commands.prepared(name);
      out.begin('t').int16(statement.parameters().size());
      statement.parameters().forEach(type -> out.int32(type.oid()));
      out.end();
      Column.describe(out, statement.columns(), Formats.TEXT);
      return;
    }
    Portal portal = commands.portal(name);
    Started started = portal.started();
    List<Column> columns = started == null ? portal.described() : started.columns();
    Column.describe(
        out,
        columns == null ? List.of() : columns,
        started == null ? portal.formats() : started.formats());
  }

  private void execute() throws IOException {
    Portal portal = commands.portal(in.string());
    int asked = in.int32();
    long max = asked <= 0 ? Long.MAX_VALUE : asked;
    if (portal.command() == null) {
      out.begin('I').end();
      return;
    }
    Started started = portal.started();
    if (started == null) {
      refresh();
      started = commands.start(portal, in.isNext('S'));
      portal.start(started);
    }
    long sent = started.rows().send(out, max);
    if (sent == max) {
      out.begin('s').end();
    } else {
      complete(started, sent);
    }
    if (!isAtWriter && hasSmallWork()) {
      transaction.together(this::workAtWriter);
    }
  }

  /// Whether the next message has come and is quickly done, without a word to the client.
  private boolean hasSmallWork() {
    return switch (in.nextWhole()) {
      case 'P', 'B', 'D', 'C' -> true;
      case 'E' -> commands.isWrite(in.nextString());
      default -> false;
    };
  }

  /// Serves what a pipeline has brought already. Many small writes need one way to the writer.
  private void workAtWriter() {
    isAtWriter = true;
    out.hold();
    try {
      while (!skipsToSync && hasSmallWork() && out.mark() < HELD_BYTES_MAX) {
        serve(in.next(listener.messageBytesMax()));
      }
    } catch (IOException gone) {
      throw new ClientGone(gone);
    } finally {
      isAtWriter = false;
      out.release();
    }
  }

  private void close() throws IOException {
    boolean isStatement = in.int8() == 'S';
    String name = in.string();
    if (isStatement) {
      commands.prepared().remove(name);
    } else {
      commands.close(name);
    }
    out.begin('3').end();
  }

  private void sync() throws IOException {
    skipsToSync = false;
    transaction.endImplicit();
    endUnlessOpen(true);
    ready();
  }
}

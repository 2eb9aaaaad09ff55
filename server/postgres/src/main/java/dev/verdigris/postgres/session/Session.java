package dev.verdigris.postgres.session;

import dev.verdigris.access.LoginGuard.Protocol;
import dev.verdigris.access.RefusalLog;
import dev.verdigris.access.Role;
import dev.verdigris.component.Auditor;
import dev.verdigris.component.sockets.FreezeDetector;
import dev.verdigris.postgres.backend.BackendHandle;
import dev.verdigris.postgres.backend.Interruption;
import dev.verdigris.postgres.error.ClientDisconnectedException;
import dev.verdigris.postgres.error.ErrorResponseWriter;
import dev.verdigris.postgres.error.PgException;
import dev.verdigris.postgres.error.SqlStates;
import dev.verdigris.postgres.rows.Column;
import dev.verdigris.postgres.rows.Formats;
import dev.verdigris.postgres.rows.Parameters;
import dev.verdigris.postgres.session.Portal.Execution;
import dev.verdigris.postgres.sql.command.PostgresCommand;
import dev.verdigris.postgres.sql.command.PostgresCommand.Run;
import dev.verdigris.postgres.startup.ListenerConfig;
import dev.verdigris.postgres.startup.StartupHandshake.StartupRequest;
import dev.verdigris.postgres.transaction.LockingWrites;
import dev.verdigris.postgres.transaction.SessionSchema;
import dev.verdigris.postgres.transaction.Transaction;
import dev.verdigris.postgres.transaction.UncommittedTables;
import dev.verdigris.postgres.types.PgType;
import dev.verdigris.postgres.wire.MessageDiscardedException;
import dev.verdigris.postgres.wire.MessageReader;
import dev.verdigris.postgres.wire.MessageWriter;
import dev.verdigris.postgres.wire.ProtocolViolationException;
import dev.verdigris.store.ClientReader;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/// Runs the query protocol for one authenticated client, on a dedicated thread.
///
/// Sources: postgresql.org/docs/current/protocol-flow.html.
public final class Session implements SessionState {
  private static final Logger LOG = System.getLogger(Session.class.getName());

  /// The maximum response size that is buffered while this session occupies the writer thread.
  private static final int BUFFERED_BYTES_MAX = 1 << 20;

  private final BackendHandle backend;
  private final ListenerConfig listener;
  private final MessageReader in;
  private final MessageWriter out;
  private final Interruption interruption;
  private final Transaction transaction;
  private final UncommittedTables uncommitted;
  private final Variables variables;
  private final Preparer preparer;
  private final Executor executor;
  private final Commands commands;
  private final StatementTracker tracker;
  private final SessionMemory memory;
  private final RefusalLog refusals;
  private final FreezeDetector pauses;
  private boolean skipsToSync;
  private boolean isOnWriterThread;

  public Session(
      BackendHandle backend,
      StartupRequest client,
      ListenerConfig listener,
      ClientReader reader,
      Services services) {
    this.backend = backend;
    this.listener = listener;
    this.pauses = services.pauses();
    this.in = client.wire().in();
    this.out = client.wire().out();
    this.interruption = backend.interruption();
    this.tracker =
        new StatementTracker(
            services.store().statements(), backend, client.wire(), reader.connection());
    this.memory = new SessionMemory(services.store().statements());
    in.setAdmission(memory);
    reader.restrictTables(backend::tablePolicy);
    this.transaction =
        new Transaction(
            services.store(),
            interruption,
            services.listener(),
            backend::identity,
            new Auditor(
                services.identities().audit(), backend.identity().name(), backend.clientAddress()));
    this.refusals = services.identities().refusals();
    this.variables =
        new Variables(
            backend.identity().name(),
            hasRole(Role.ADMIN),
            listener.isReadOnly(),
            listener.dialect().get(),
            client.parameters());
    this.uncommitted = new UncommittedTables(transaction);
    var tables = new SessionSchema(reader.connection(), uncommitted);
    var catalogs =
        new SessionCatalogs(
            services, reader.connection(), backend, client.database(), variables, uncommitted);
    this.preparer = new Preparer(reader, tables, uncommitted, catalogs, variables);
    this.executor =
        new Executor(
            this,
            reader,
            tables,
            transaction,
            new LockingWrites(
                services.rowLocks(), transaction, variables::lockTimeout, interruption),
            variables,
            catalogs,
            services.listener());
    var positions = new SessionPositions(services, interruption);
    transaction.afterCommit(
        commit -> positions.onCommitted(commit, variables), () -> variables.replicas() != 0);
    variables.onSetAfter(tokens ->
        positions.awaitApplied(
            tokens,
            transaction.hasWritten() || executor.holdsSnapshot(),
            variables.statementTimeout()));
    this.commands =
        new Commands(
            this,
            executor,
            new CopyExecutor(
                in,
                out,
                listener.messageBytesMax(),
                services.spillDirectory(),
                tables,
                interruption,
                transaction,
                executor,
                variables),
            transaction,
            variables);
  }

  @Override
  public boolean isReadOnly() {
    return listener.isReadOnly();
  }

  @Override
  public long availableBytes() {
    return memory.availableBytes();
  }

  @Override
  public boolean hasRole(Role needed) {
    return backend.identity().hasRole(needed);
  }

  @Override
  public void sendWarning(String message) {
    sendNotice("WARNING", "01000", message);
  }

  @Override
  public void sendInfoNotice(String message) {
    sendNotice("NOTICE", "00000", message);
  }

  private void sendNotice(String severity, String sqlState, String message) {
    if (variables.shouldSend(severity)) {
      try {
        ErrorResponseWriter.notice(out, severity, sqlState, message);
      } catch (IOException disconnected) {
        throw new ClientDisconnectedException(disconnected);
      }
    }
  }

  /// Serves the client until it disconnects or the session is terminated.
  public void run() throws IOException {
    sendParameterStatus();
    out.begin('K').int32(backend.processId()).int32(backend.secret()).end();
    sendReadyForQuery();
    try {
      while (serveNext()) {
        memory.endMessage();
        countMemory();
      }
    } finally {
      memory.close();
      transaction.rollback();
      transaction.publishCommits();
      commands.endTransaction(false);
      uncommitted.close();
      executor.endSession();
    }
  }

  /// @return false if the client has ended the session
  private boolean serveNext() throws IOException {
    char kind;
    try {
      kind = next();
    } catch (MessageDiscardedException discarded) {
      backend.markBusy();
      if (!skipsToSync || discarded.kind() == 'Q') {
        fail(discarded, discarded.kind());
      }
      return true;
    }
    boolean continues = kind != 0 && kind != 'X';
    if (continues) {
      serve(kind);
    }
    return continues;
  }

  private void countMemory() {
    memory.update(commands.prepared(), commands.portals(), transaction.retainedBytes());
  }

  private void sendParameterStatus() throws IOException {
    for (Map.Entry<String, String> setting : variables.takeChanges().entrySet()) {
      out.begin('S').string(setting.getKey()).string(setting.getValue()).end();
    }
  }

  /// Waits for the next message. Other threads may terminate the session during the wait.
  private char next() throws IOException {
    if (in.peekBufferedType() != 0) {
      return in.next(listener.messageBytesMax());
    }
    out.flush();
    transaction.publishCommits();
    backend.markIdle(transaction.isOpen());
    char kind = in.next(listener.messageBytesMax());
    backend.markBusy();
    return isAbandoned() ? 0 : kind;
  }

  /// A client that left during a pause of this process may have written newer values on another node.
  private boolean isAbandoned() {
    return pauses.hasJustResumed(System.nanoTime()) && tracker.hasClientDisconnected();
  }

  private void serve(char kind) throws IOException {
    interruption.begin(variables.statementTimeout());
    if (skipsToSync && kind != 'S' && kind != 'Q') {
      return;
    }
    try {
      // also interrupts a long series of short statements
      if (kind != 'S' && interruption.isInterrupted()) {
        throw interruption.error();
      }
      switch (kind) {
        case 'Q' -> simpleQuery(in.string());
        case 'P' -> parse();
        case 'B' -> bind();
        case 'D' -> describe();
        case 'E' -> execute();
        case 'C' -> close();
        case 'S' -> sync();
        case 'H' -> out.flush();
        case 'd', 'c', 'f' -> {} // leftover messages of a failed COPY
        case 'F' ->
            throw new PgException(
                SqlStates.NOT_SUPPORTED, "fast-path function calls are not supported; use SELECT");
        default ->
            throw new ProtocolViolationException("invalid frontend message type " + (int) kind);
      }
    } catch (RuntimeException
        | CharacterCodingException
        | StackOverflowError
        | OutOfMemoryError failure) {
      fail(failure, kind);
    }
  }

  private void fail(Throwable failure, char kind) throws IOException {
    PgException error = toPgException(failure).in(variables.dialect());
    if (error.sqlState().equals(SqlStates.NO_PERMISSION)) {
      refusals.record(Protocol.POSTGRES, backend.identity().name(), error.message());
    }
    transaction.fail();
    executor.locks().fail();
    endTransactionUnlessOpen(false);
    if (error.isFatal()) {
      throw error; // the caller sends the error to the client
    }
    ErrorResponseWriter.error(out, error);
    if (kind == 'Q' || kind == 'S') {
      skipsToSync = false;
      sendReadyForQuery();
    } else {
      skipsToSync = true;
    }
  }

  private PgException toPgException(Throwable failure) {
    if (failure instanceof ProtocolViolationException violation) {
      return PgException.fatal(
          SqlStates.PROTOCOL_VIOLATION, String.valueOf(violation.getMessage()));
    }
    if (failure instanceof CharacterCodingException) {
      return new PgException("22021", "invalid byte sequence for encoding \"UTF8\"");
    }
    if (failure instanceof MessageDiscardedException discarded) {
      return new PgException("53200", String.valueOf(discarded.getMessage()));
    }
    if (failure instanceof StackOverflowError) {
      return SqlStates.tooDeep();
    }
    if (failure instanceof OutOfMemoryError) {
      return new PgException(
          "53200", "out of memory: the statement needs more heap than the node has available");
    }
    if (failure instanceof ClientDisconnectedException disconnected) {
      throw disconnected;
    }
    PgException error =
        failure instanceof RuntimeException unchecked ? SqlStates.of(unchecked) : null;
    if (error == null) {
      LOG.log(Level.ERROR, "unexpected error in a PostgreSQL session", failure);
      return new PgException(SqlStates.INTERNAL, "internal error: see the node's log for details");
    }
    return error.sqlState().equals(SqlStates.CANCELED) ? interruption.error() : error;
  }

  private void endTransactionUnlessOpen(boolean isCommitted) {
    if (!transaction.isOpen()) {
      commands.endTransaction(isCommitted);
    }
  }

  private void sendReadyForQuery() throws IOException {
    sendParameterStatus();
    out.begin('Z').int8(transaction.status()).end();
  }

  // The simple query protocol: runs all statements of one query string.

  private void simpleQuery(String text) throws IOException {
    skipsToSync = false;
    commands.close("");
    memory.reserveForParsing(text);
    refresh();
    List<PostgresCommand> statements = preparer.parse(text, List.of());
    if (statements.isEmpty()) {
      out.begin('I').end();
    }
    boolean isOnlyStatement = statements.size() == 1;
    Iterator<PostgresCommand> remaining = preparer.inOrder(text, statements, this::refresh);
    while (remaining.hasNext()) {
      PostgresCommand command = remaining.next();
      countMemory();
      memory.requireCapacity(command);
      try (StatementTracker.Scope _ = tracker.track(command, text);
          var portal = new Portal(command, List.of(), Formats.TEXT, null)) {
        Execution execution = commands.start(portal, isOnlyStatement);
        portal.start(execution);
        if (!execution.columns().isEmpty()) {
          Column.describe(out, execution.columns(), execution.formats());
        }
        complete(execution, execution.rows().send(out, Long.MAX_VALUE));
      }
    }
    transaction.endImplicit();
    endTransactionUnlessOpen(true);
    sendReadyForQuery();
  }

  /// Picks up schema changes, unless the transaction holds a snapshot and must keep its schema.
  private void refresh() {
    if (!executor.holdsSnapshot()) {
      preparer.refresh();
    }
  }

  private void complete(Execution execution, long sent) throws IOException {
    out.begin('C')
        .string(execution.countsRows() ? execution.tag() + " " + sent : execution.tag())
        .end();
  }

  // The extended query protocol: Parse, Bind and Execute are separate messages.

  private void parse() throws IOException {
    String name = in.string();
    String text = in.string();
    var clientTypes = new ArrayList<PgType>();
    for (int remaining = in.int16() & 0xffff; remaining > 0; remaining--) {
      int oid = in.int32();
      PgType type = oid == 0 ? PgType.UNKNOWN : PgType.ofOid(oid);
      clientTypes.add(type == null ? PgType.UNKNOWN : type);
    }
    if (name.isEmpty()) {
      commands.prepared().remove(name); // dropped even if parsing fails
    }
    memory.reserveForParsing(text);
    refresh();
    List<PostgresCommand> statements = preparer.parse(text, clientTypes);
    if (statements.size() > 1) {
      throw new PgException(
          SqlStates.SYNTAX_ERROR, "cannot insert multiple commands into a prepared statement");
    }
    if (!name.isEmpty()) {
      memory.requireCapacity(statements.isEmpty() ? null : statements.getFirst());
    }
    if (!name.isEmpty() && commands.prepared().containsKey(name)) {
      throw new PgException("42P05", "prepared statement \"" + name + "\" already exists");
    }
    commands
        .prepared()
        .put(
            name,
            statements.isEmpty()
                ? Prepared.EMPTY
                : preparer.withSource(prepare(statements.getFirst(), clientTypes), text));
    out.begin('1').end();
  }

  @Override
  public Prepared prepareNamed(PostgresCommand.Prepare prepare, List<PgType> clientTypes) {
    return preparer.withSource(prepare(prepare.statement(), clientTypes), prepare.text());
  }

  @Override
  public void retranslate(Portal portal) {
    portal.retranslate(preparer);
  }

  @Override
  public Prepared prepare(PostgresCommand command, List<PgType> clientTypes) {
    return switch (command) {
      case Run run -> preparer.prepare(run, clientTypes);
      case PostgresCommand.Show(String name) ->
          new Prepared(command, List.of(), List.of(new Column(name, PgType.TEXT)));
      case PostgresCommand.ForeignKeys(Boolean isEnforced) when isEnforced == null ->
          new Prepared(command, List.of(), List.of(new Column("foreign_keys", PgType.INT8)));
      case PostgresCommand.Execute(String name, Run _) ->
          new Prepared(command, List.of(), commands.prepared(name).columns());
      case PostgresCommand.Fetch(String name, long _, boolean move) ->
          new Prepared(command, List.of(), move ? List.of() : commands.cursorColumns(name));
      case PostgresCommand.Unsupported(String message, String sqlState) ->
          throw new PgException(sqlState, message);
      default -> new Prepared(command, List.of(), List.of());
    };
  }

  private void bind() throws IOException {
    String portal = in.string();
    Prepared statement = commands.prepared(in.string());
    memory.requireCapacity(statement.command());
    var values =
        Parameters.read(
            in,
            Formats.read(in),
            statement.parameters(),
            variables.dialect(),
            variables.timeZone());
    Formats formats = Formats.read(in);
    commands.open(portal, new Portal(statement, values, formats));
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
    Execution execution = portal.execution();
    List<Column> columns = execution == null ? portal.described() : execution.columns();
    Column.describe(
        out,
        columns == null ? List.of() : columns,
        execution == null ? portal.formats() : execution.formats());
  }

  private void execute() throws IOException {
    String name = in.string();
    Portal portal = commands.portal(name);
    int maxRows = in.int32();
    long max = maxRows <= 0 ? Long.MAX_VALUE : maxRows;
    PostgresCommand command = portal.command();
    if (command == null) {
      out.begin('I').end();
      return;
    }
    if (maxRows > 0 && !name.isEmpty()) { // Any number of named portals can stay suspended.
      portal.startMeasuring();
    }
    try (StatementTracker.Scope _ = tracker.track(command, portal.text())) {
      execute(portal, max);
    }
    portal.stopMeasuring();
  }

  private void execute(Portal portal, long max) throws IOException {
    Execution execution = portal.execution();
    if (execution == null) {
      memory.requireCapacity(portal.command());
      refresh();
      portal.retranslate(preparer);
      execution = commands.start(portal, in.isNext('S'));
      portal.start(execution);
    }
    long sent = execution.rows().send(out, max);
    if (sent == max) {
      out.begin('s').end();
    } else {
      complete(execution, sent);
    }
    if (!isOnWriterThread && hasBatchableMessage()) {
      transaction.runOnWriter(this::serveBatchOnWriter);
    }
  }

  /// Returns whether the next message is fully buffered and can be handled quickly, without network
  /// I/O.
  private boolean hasBatchableMessage() {
    return switch (in.peekBufferedType()) {
      case 'P', 'B', 'D', 'C' -> true;
      case 'E' -> commands.isWrite(in.peekString());
      default -> false;
    };
  }

  /// Handles the pipelined messages that are already buffered, so that many small writes share one
  /// handoff to the writer thread.
  private void serveBatchOnWriter() {
    isOnWriterThread = true;
    out.suspendAutoFlush();
    try {
      while (!skipsToSync && hasBatchableMessage() && out.mark() < BUFFERED_BYTES_MAX) {
        serve(in.next(listener.messageBytesMax()));
      }
    } catch (IOException disconnected) {
      throw new ClientDisconnectedException(disconnected);
    } finally {
      isOnWriterThread = false;
      out.resumeAutoFlush();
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
    endTransactionUnlessOpen(true);
    sendReadyForQuery();
  }
}

package dev.verdigris.store.replica;

import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Position;
import dev.verdigris.schema.ClusterStatement;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ChangedRows;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.GeneratedKey;
import dev.verdigris.store.GeneratedValues;
import dev.verdigris.store.IdempotencyKeys;
import dev.verdigris.store.LocalSession;
import dev.verdigris.store.RowGuard;
import dev.verdigris.store.TablePolicy;
import dev.verdigris.store.TrackedStatement;
import dev.verdigris.store.TransactionRolledBackException;
import dev.verdigris.store.connection.ClientSqlAuthorizer;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The [LocalSession] of one client transaction. Every statement passes through the authorizer.
public final class WriteSession implements LocalSession {
  private final Connection connection;
  private String user = "";
  private final ClientSqlAuthorizer authorizer;
  private final PrivilegedOperations privileged;
  private final ForeignKeysPragma foreignKeys;
  private final DbVersion version;
  private @Nullable TablePolicy policy;
  private @Nullable OwnedRows ownedRows;
  private ChangeReport changeReport = ChangeReport.NONE;
  private boolean requiresReplicatedTables;
  private boolean reliesOnStoredRows;

  /// If the last statement writes fewer rows than this, it relies on those that it found.
  private long rowsToWrite;

  WriteSession(
      Connection connection,
      ClientSqlAuthorizer authorizer,
      PrivilegedOperations privileged,
      ForeignKeysPragma foreignKeys,
      DbVersion version) {
    this.version = version;
    this.connection = connection;
    this.authorizer = authorizer;
    this.privileged = privileged;
    this.foreignKeys = foreignKeys;
  }

  @Override
  public void forbidSchemaChanges(String reason) {
    authorizer.forbidSchemaChanges(reason);
  }

  @Override
  public Statement prepare(String sql) {
    beginStatement();
    loadOwnersFor(sql);
    authorizer.statements(connection).check(sql, policy);
    if (tryRunInternally(sql)) {
      reliesOnStoredRows = true;
      return privileged.noOpStatement();
    }
    checkReplicated(sql);
    privileged.beforePlainStatement(sql);
    Statement statement = withGeneratedKeys(connection.cached(sql));
    if (authorizer.takeNeedsClocks()) {
      statement.disableCaching(); // A cached statement would bypass the authorizer.
      privileged.writeClocksAtOnce();
    }
    if (authorizer.takeStatementIsDdl()) {
      statement.disableCaching(); // The next client may not be allowed to run DDL.
    }
    return statement;
  }

  private void loadOwnersFor(String sql) {
    if (ownedRows != null && ownedRows.needsOwners(sql)) {
      privileged.loadOwners(ownedRows);
    }
  }

  private void checkReplicated(String sql) {
    if (requiresReplicatedTables) {
      rowsToWrite = authorizer.statements(connection).checkReplicated(sql);
    } else {
      reliesOnStoredRows = true;
    }
  }

  /// Examines the last statement. Call it before anything else writes.
  private void endStatement() {
    reliesOnStoredRows |= rowsToWrite > 0 && connection.changes() < rowsToWrite;
    rowsToWrite = 0;
  }

  /// See [dev.verdigris.store.Commit#reliesOnStoredRows].
  boolean reliesOnStoredRows() {
    endStatement();
    return reliesOnStoredRows || privileged.hasUnchangedRow();
  }

  /// Runs the checks and changes that follow the client's last statement. The authorizer must be
  /// disabled.
  void finish() {
    foreignKeys.beforeCommit();
    if (authorizer.hasSchemaChange()) {
      privileged.finishDdl();
    }
  }

  /// Runs the statement here if SQLite cannot run it by itself, and returns whether it did.
  private boolean tryRunInternally(String sql) {
    boolean changesRows = LocalSession.changesRows(sql);
    if (!changesRows && foreignKeys.tryRun(sql)) {
      privileged.beforePlainStatement(sql);
      return true;
    }
    foreignKeys.beforeOtherStatement();
    return !changesRows
        && ClusterStatement.mayMatch(sql)
        && (privileged.tryRunPostgresSteps(sql, this::execute) || privileged.tryRunDdl(sql));
  }

  /// Adds key generation to an `INSERT`. A cached statement already has it, and was not seen by the
  /// authorizer.
  private Statement withGeneratedKeys(Statement statement) {
    String table = authorizer.takeInsertTarget();
    return table == null ? statement : privileged.keys().complete(statement, table);
  }

  @Override
  public long execute(String sql) {
    try (Statement statement = prepare(sql)) {
      statement.run();
      return connection.changes();
    }
  }

  @Override
  public void migrate(List<String> definitions) {
    beginStatement();
    privileged.planMigration(definitions).forEach(this::execute);
  }

  @Override
  public long changes() {
    return connection.changes();
  }

  @Override
  public @Nullable Long generatedKey() {
    return privileged.keys().lastGeneratedKey();
  }

  @Override
  public @Nullable GeneratedKey generatedKeyWithTable() {
    Long key = generatedKey();
    ReplicatedTable table = key == null ? null : privileged.keys().lastTable();
    return key == null || table == null
        ? null
        : new GeneratedKey(table.name(), table.keys().getFirst(), key);
  }

  @Override
  public List<GeneratedValues> generatedValues() {
    return privileged.keys().usesOfStatement().stream()
        .map(use -> new GeneratedValues(use.table(), use.columns(), use.count(), use.last()))
        .toList();
  }

  @Override
  public @Nullable String takeNotice() {
    return authorizer.takeNotice();
  }

  @Override
  public @Nullable String denialReason() {
    return authorizer.denialReason();
  }

  @Override
  public void savepoint(String name) {
    beginStatement();
    privileged.savepoint(name);
  }

  @Override
  public void rollbackTo(String savepoint) {
    beginStatement();
    privileged.rollbackTo(savepoint);
  }

  @Override
  public void release(String savepoint) {
    beginStatement();
    privileged.release(savepoint);
  }

  @Override
  public void disableForeignKeys() {
    privileged.disableForeignKeys();
  }

  @Override
  public void withoutForeignKeys(Runnable work) {
    privileged.withoutForeignKeys(work);
  }

  @Override
  public void restrictTables(@Nullable TablePolicy newPolicy) {
    policy = newPolicy;
  }

  @Override
  public void guardRows(@Nullable RowGuard guard) {
    if (ownedRows == null || !ownedRows.guard().equals(guard)) {
      ownedRows = guard == null ? null : new OwnedRows(guard);
      privileged.guardRows(ownedRows);
    }
  }

  @Override
  public void reportChanges(List<String> tables, Consumer<ChangedRows> listener) {
    changeReport = new ChangeReport(tables, listener);
  }

  ChangeReport changeReport() {
    return changeReport;
  }

  @Override
  public void requireReplicatedTables(boolean isRequired) {
    requiresReplicatedTables = isRequired;
  }

  /// Runs `work` without the authorizer, after creating the table of protected records.
  public void writeProtected(Consumer<Connection> work) {
    beginStatement();
    privileged.writeProtected(work);
  }

  @Override
  public IdempotencyKeys.@Nullable Entry findIdempotencyKey(IdempotencyKeys.Key key, Instant now) {
    var found = new AtomicReference<IdempotencyKeys.@Nullable Entry>();
    withIdempotencyTable(table -> found.set(table.find(key, now.getEpochSecond())));
    return found.get();
  }

  @Override
  public void saveIdempotencyKey(
      IdempotencyKeys.Key key, IdempotencyKeys.Entry entry, Instant now) {
    withIdempotencyTable(table -> table.save(key, entry, now.getEpochSecond()));
  }

  /// Runs `work` without the authorizer.
  private void withIdempotencyTable(Consumer<IdempotencyTable> work) {
    if (!connection.inTransaction()) {
      throw new TransactionRolledBackException();
    }
    endStatement();
    privileged.withIdempotencyTable(work);
  }

  @Override
  public @Nullable Position pendingPosition() {
    return privileged.positionOf(version);
  }

  /// See [KeyGenerator#startRecording].
  public void recordGeneratedKeys(List<Long> keysToReuse) {
    privileged.keys().startRecording(keysToReuse);
  }

  public List<Long> takeGeneratedKeys() {
    return privileged.keys().stopRecording();
  }

  /// Returns the user of the latest tracked statement, or an empty string.
  String user() {
    return user;
  }

  /// Attributes the transaction to the user of the deadline's statement, if it has one.
  void attributeTo(Deadline deadline) {
    TrackedStatement statement = deadline.statement();
    user = statement == null ? user : statement.origin().user();
  }

  /// Interrupts statements once the deadline passes.
  public void interruptAt(Deadline deadline) {
    attributeTo(deadline);
    connection.stopWhen(deadline.canPass() ? deadline::hasPassed : null);
  }

  public Connection connection() {
    return connection;
  }

  private void beginStatement() {
    if (!connection.inTransaction()) {
      throw new TransactionRolledBackException();
    }
    endStatement();
    privileged.fireFirst();
    privileged.keys().beginStatement();
    authorizer.takeNotice(); // Discard the notice of an earlier statement.
    authorizer.takeStatementIsDdl();
    authorizer.takeInsertTarget(); // SQLite may have recompiled an earlier statement.
  }
}

package dev.verdigris.store;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.check.Digests;
import dev.verdigris.crr.merge.AttemptFailed;
import dev.verdigris.crr.merge.MergeRetryPolicy;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.crr.versions.ChunkSink;
import dev.verdigris.crr.versions.LogPruner;
import dev.verdigris.crr.versions.VersionLog;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.RememberedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.schema.ClusterSchema;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaChange;
import dev.verdigris.schema.SchemaRefused;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.time.HybridClock;
import dev.verdigris.versionvector.PendingVersionVector;
import dev.verdigris.versionvector.VersionVector;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One node's database: replicated tables, who wrote what in them, and what is held of every actor.
///
/// Every method that writes is one transaction: it happens as a whole or not at all, rows and book
/// together. Not thread-safe; has one owner at a time, which must be a platform thread.
public final class Replica implements AutoCloseable {
  private final Connection connection;
  private final HybridClock clock;
  private final Engine engine;
  private final ClientSqlAuthorizer guard;
  private final ChangesReader reader;
  private final Digests digests;
  private final ActorId actor;
  private final VersionVector book;
  private Runnable beforeCommit = () -> {};
  private @Nullable Feed feed;
  private boolean readsFresh;
  private final AtomicLong schemaChanges = new AtomicLong();
  private boolean hasSchemaChange; // not committed yet
  private boolean followsCluster;

  private Replica(Connection connection, Engine engine, HybridClock clock) {
    this.connection = connection;
    this.engine = engine;
    this.clock = clock;
    this.guard = new ClientSqlAuthorizer(engine.tables());
    this.reader = new ChangesReader(engine.sql());
    this.digests = new Digests(engine.sql());
    this.actor = engine.actor();
    this.book = engine.loadBook();
    engine.catchUp(clock);
    connection.authorizer(guard);
  }

  /// Opens a database, and makes it if there is none and the configuration gives an identity.
  public static Replica open(ReplicaConfig config, HybridClock clock) {
    Connection connection = Connections.writer(config);
    try {
      connection.exec("BEGIN IMMEDIATE");
      Engine engine = Engine.open(connection, config.actorIfNew());
      connection.exec("COMMIT");
      return new Replica(connection, engine, clock);
    } catch (Throwable e) {
      connection.close();
      throw e;
    }
  }

  /// Gives a database another identity, which its node must do if it may have lost commits that
  /// peers have heard of. What the former actor wrote stays that one's, and peers bring back what
  /// is missing of it. Nobody may have the database open. On a platform thread.
  ///
  /// @param lastOfFormer the last version that the former had written when the database was
  ///     copied, if that is known: what is above becomes the fresh actor's. Else
  ///     [Long#MAX_VALUE]
  public static void takeIdentity(Path file, ActorId fresh, long lastOfFormer) {
    try (Connection connection = Connections.writer(ReplicaConfig.file(file, null))) {
      connection.exec("BEGIN IMMEDIATE");
      Engine engine = Engine.open(connection, fresh);
      if (!engine.actor().equals(fresh)) { // a backup has no former
        engine.takeIdentity(fresh, lastOfFormer);
      }
      connection.exec("COMMIT");
      connection.checkpoint(Checkpoint.Mode.PASSIVE); // synced, or the caller hears of it
    }
  }

  public ActorId actor() {
    return actor;
  }

  /// What is held of every actor heard of, ourselves included.
  public SortedMap<ActorId, ActorVersions> books() {
    return book.snapshot();
  }

  /// Runs a client's transaction. Whatever `work` throws undoes all of it.
  public <T extends @Nullable Object, X extends Exception> LocalResult<T> transact(
      LocalWork<T, X> work) throws X {
    try (Group alone = group()) {
      LocalResult<T> result = alone.run(work);
      alone.commit();
      return result;
    }
  }

  /// Begins a transaction that several clients' transactions share.
  Group group() {
    return new Group();
  }

  /// Clients' transactions that become durable together, each with a version of its own.
  ///
  /// A member that fails takes nothing of the others along: it runs within a savepoint, but for
  /// the first, before which there is nothing to keep. Only what makes SQLite end the whole
  /// transaction hurts all, and then none is durable; see [#isLost].
  final class Group implements AutoCloseable {
    private final PendingVersionVector draft = book.draft();
    private int members;
    private boolean begun;

    private Group() {}

    /// Runs a client's transaction as the next member. Whatever `work` throws undoes all of it.
    /// What it returns is good once [#commit] has returned.
    <T extends @Nullable Object, X extends Exception> LocalResult<T> run(LocalWork<T, X> work)
        throws X {
      boolean first = members == 0;
      if (first) {
        close();
        begin();
        begun = true;
        engine.recall();
      } else {
        engine.sql().control("SAVEPOINT vg_member");
      }
      boolean stands = false;
      try {
        DbVersion version = draft.get(actor).head().next();
        T value = runGuarded(work, version);
        var result = new LocalResult<T>(value, record(draft, version));
        stands = true;
        members++;
        return result;
      } finally {
        if (!first && connection.inTransaction()) {
          endMember(stands);
        }
      }
    }

    private void endMember(boolean stands) {
      boolean ended = false;
      try {
        if (!stands) {
          engine.sql().control("ROLLBACK TO vg_member");
          if (guard.takeSchemaChange()) {
            engine.schemaUndone();
          }
        }
        engine.sql().control("RELEASE vg_member");
        ended = true;
      } finally {
        if (!ended) { // what is left of the member is not known: all are lost with it
          undo();
        }
      }
    }

    /// Whether the transaction has ended without [#commit]: what ran in it is undone, through
    /// no fault of the members that had run before.
    boolean isLost() {
      return members > 0 && !connection.inTransaction();
    }

    /// Makes what the members did durable, or nothing of it. That we hold their versions is
    /// written already: it follows from their logs.
    void commit() {
      if (members > 0) {
        Replica.this.commit();
        begun = false;
        book.publish(draft);
      }
    }

    /// Undoes what is not committed.
    @Override
    public void close() {
      if (begun) {
        begun = false;
        undo();
      }
    }
  }

  private <T extends @Nullable Object, X extends Exception> T runGuarded(
      LocalWork<T, X> work, DbVersion version) throws X {
    engine.sql().enforceReferences(true);
    engine.beginCapture(version);
    connection.lastInsertRowid(0); // that of another client is none of its business
    guard.on();
    Connections.limitRows(connection, true);
    try {
      T value = work.run(new LocalSession(connection, guard, new Privileged(engine, guard)));
      guard.off();
      if (guard.hasSchemaChange() && connection.inTransaction()) {
        ClientSchema.passOnNames(engine, guard);
      }
      return value;
    } finally {
      Connections.limitRows(connection, false);
      guard.off();
      guard.keepSchema(null);
      engine.endCapture();
    }
  }

  /// Writes down in the log what the transaction has captured, and in the draft that it did.
  private @Nullable Commit record(PendingVersionVector draft, DbVersion version) {
    if (!connection.inTransaction() || engine.isLost()) {
      throw new TransactionLost();
    }
    engine.fireFirst();
    if (guard.takeSchemaChange()) {
      touchSchema();
    }
    if (!engine.hasCaptured()) {
      return null;
    }
    if (feed != null) {
      engine.showCaptured(feed::touch);
    }
    Timestamp timestamp = clock.now();
    Seq last = engine.record(version, timestamp);
    if (engine.tables().haveConflicts()) {
      keepPromises(() -> engine.keepPromises(version));
    }
    draft.ownStored(actor, version);
    return new Commit(
        draft.get(actor),
        version,
        last,
        timestamp,
        readsFresh ? engine.readFresh(version, timestamp) : null);
  }

  private void keepPromises(Supplier<List<RowKey>> work) {
    guard.beginMerging();
    try {
      List<RowKey> changed = work.get();
      if (feed != null) {
        feed.touch(changed);
      }
    } finally {
      guard.endMerging();
    }
  }

  /// Merges what others wrote. A version that cannot be merged is parked and does not stop
  /// others.
  public RemoteResult apply(List<Changeset> batch) {
    RemoteResult result = merge(batch);
    if (followsCluster && ClusterSchema.isTouched(engine.tables(), result.touched().tables())) {
      result = result.and(followSchema(false));
    }
    return result.and(OrphanResolver.settle(this, engine.takeOurs()));
  }

  /// Does what the schema says with rows whose parent was deleted by a node that did not know of
  /// them, if they have waited for whoever wrote them for that long. To be called now and then;
  /// each call takes up where the last one has ended.
  ///
  /// @return null if nothing was written
  public @Nullable Commit settleOrphans(Duration patience) {
    engine.recall();
    return OrphanResolver.settle(this, engine.due(patience));
  }

  /// Whether [#settleOrphans] may find something. From any thread.
  boolean mayHaveOrphans() {
    return engine.mayBeDue();
  }

  private RemoteResult merge(List<Changeset> batch) {
    return attempt(
        MergeRetryPolicy.none(),
        caution -> {
          engine.refresh();
          PendingVersionVector draft = book.draft();
          Engine.Taken taken = merging(() -> engine.take(draft, batch, caution));
          engine.save(draft);
          tell(taken);
          boolean hasParked = engine.hasParked();
          commit();
          return RemoteResult.of(book.publish(draft), taken, hasParked);
        });
  }

  /// Makes the replicated tables what `statements` say, adding only; see the other method.
  public SchemaResult applySchema(List<String> statements) {
    return applySchema(SchemaText.all("schema", statements), Permission.ADDITIVE);
  }

  /// Makes the replicated tables what the texts say: `CREATE TABLE` and `CREATE INDEX`.
  ///
  /// @throws SchemaRefused if that is not possible; nothing was changed
  public SchemaResult applySchema(List<SchemaText> texts, Permission permission) {
    SchemaResult result =
        changeTables(
            () ->
                SchemaChange.apply(
                    engine,
                    texts,
                    permission,
                    followsCluster ? clusterSchema().tables() : List.of()));
    guard.useFiles(result.outcome().places());
    return result;
  }

  /// Says what clients' statements that change tables do from now on. If they are of the cluster,
  /// so is this node: it makes its tables what those of others have said.
  public SchemaResult govern(Ddl ddl) {
    guard.govern(ddl);
    followsCluster = ddl == Ddl.CLUSTER;
    return followSchema();
  }

  /// Makes the tables here what the cluster says, if this node is of it. Those that clients make
  /// may refer to those of schema files, which have changed.
  SchemaResult followSchema() {
    return followsCluster ? followSchema(true) : SchemaResult.NOTHING;
  }

  private SchemaResult followSchema(boolean filesToo) {
    return changeTables(() -> clusterSchema().follow(filesToo));
  }

  private ClusterSchema clusterSchema() {
    return new ClusterSchema(engine, table -> guard.placeOf(table) != null);
  }

  /// Begins to replicate a plain table, with its rows as ones that we have written now.
  void replicate(String table) {
    changeTables(
        () -> {
          engine.alterations().replicate(table);
          engine.alterations().finish();
          return SchemaChange.Outcome.of(List.of(table), List.of());
        });
  }

  /// Has no trigger but the engine's own, as it makes them.
  void makeTriggersAnew() {
    inTransaction(engine::makeTriggersAnew);
  }

  /// See [dev.verdigris.crr.conflicts.PendingUniqueValues].
  void unpackConflicts() {
    inTransaction(() -> keepPromises(engine::unpackConflicts));
  }

  private SchemaResult changeTables(Supplier<SchemaChange.Outcome> change) {
    return attempt(
        MergeRetryPolicy.savepoints(),
        caution -> {
          engine.refresh();
          engine.sql().enforceReferences(false); // or tables could not be made anew
          SchemaChange.Outcome outcome;
          engine.beginCapture(book.get(actor).head().next());
          engine.writeClocksAtOnce();
          try {
            outcome = change.get();
          } finally {
            engine.endCapture();
          }
          engine.refresh();
          engine.lookAtReferences(outcome.changed());
          engine.settleTriggers();
          connection.forgetStatements(); // made for the tables of before
          PendingVersionVector draft = book.draft();
          Commit commit = record(draft, book.get(actor).head().next());
          Engine.Taken taken = merging(() -> engine.retryParked(caution));
          tell(taken);
          touchSchema();
          boolean hasParked = engine.hasParked();
          commit();
          book.publish(draft);
          return new SchemaResult(
              outcome, commit, RemoteResult.of(Collections.emptySortedMap(), taken, hasParked));
        });
  }

  /// Tries again to merge what is parked.
  RemoteResult retryParked() {
    return attempt(
        MergeRetryPolicy.none(),
        caution -> {
          engine.refresh();
          Engine.Taken taken = merging(() -> engine.retryParked(caution));
          tell(taken);
          boolean hasParked = engine.hasParked();
          commit();
          return RemoteResult.of(Collections.emptySortedMap(), taken, hasParked);
        });
  }

  /// What is held of every actor, as the database says.
  SortedMap<ActorId, ActorVersions> storedBooks() {
    return engine.storedBooks();
  }

  private void touchSchema() {
    hasSchemaChange = true;
    if (feed != null) {
      feed.touchSchema();
    }
  }

  /// Grows after each commit that changes tables, indexes, views or triggers. For any thread.
  long schemaChanges() {
    return schemaChanges.get();
  }

  private void tell(Engine.Taken taken) {
    if (feed != null) {
      taken.touched().forEachPart(feed::touch);
    }
  }

  /// From now on, `listener` is told what transactions touch.
  Feed listen(FeedListener listener) {
    var begun = new Feed(listener);
    feed = begun;
    return begun;
  }

  @FunctionalInterface
  private interface Merging {
    Engine.Taken run() throws AttemptFailed;
  }

  private Engine.Taken merging(Merging work) throws AttemptFailed {
    guard.beginMerging();
    try {
      return work.run();
    } finally {
      guard.endMerging();
    }
  }

  /// A transaction that merges others' versions, from after BEGIN until after COMMIT.
  @FunctionalInterface
  private interface Attempt<T> {
    T run(MergeRetryPolicy caution) throws AttemptFailed;
  }

  /// Runs it as often as it takes: an attempt that fails makes the next one more cautious.
  private <T> T attempt(MergeRetryPolicy caution, Attempt<T> transaction) {
    while (true) {
      begin();
      boolean durable = false;
      try {
        T result = transaction.run(caution);
        durable = true;
        return result;
      } catch (AttemptFailed failed) {
        caution.learn(failed);
      } catch (SqliteException failed) {
        if (!caution.learn(failed)) {
          throw failed;
        }
      } finally {
        end(durable);
      }
    }
  }

  /// Reads what we hold of `need`: chunks of transactions, and which versions are cleared.
  public void read(Need need, ChunkSink sink) {
    reader.readAll(need, sink);
  }

  /// Reads a version of our own as it is now, to be broadcast.
  public void readVersion(DbVersion own, ChunkSink sink) {
    read(new Need.Whole(actor, VersionRange.single(own)), sink);
  }

  /// The database as bytes, for [ReplicaConfig#image].
  public byte[] image() {
    return Connections.image(connection);
  }

  public ContentDigest digest() {
    Digests.Sums sums = digests.read();
    return new ContentDigest(sums.rowCount(), sums.rows(), sums.clocks(), sums.tombstones());
  }

  /// Writes the members down, replacing what was written before.
  public void remember(List<RememberedMember> members) {
    inTransaction(() -> engine.remember(members));
  }

  public int clusterId() {
    return engine.clusterId();
  }

  /// @param id 0 to 65,535
  public void setClusterId(int id) {
    inTransaction(() -> engine.setClusterId(id));
  }

  public List<RememberedMember> remembered() {
    return engine.remembered();
  }

  EngineSql sql() {
    return engine.sql();
  }

  Tables tables() {
    engine.refresh();
    return engine.tables();
  }

  /// Whether commits come with the [changes][Commit#changes] of small versions.
  void readFresh(boolean wanted) {
    readsFresh = wanted;
  }

  /// Takes the memory for pages and the durability of `config`.
  ///
  /// @param walBytesKept see [#leaveCheckpoints]
  void tune(ReplicaConfig config, long walBytesKept) {
    Connections.tune(connection, config);
    connection.exec("PRAGMA journal_size_limit = " + walBytesKept);
  }

  /// Ends SQLite's own checkpoints; whoever is told of the commits makes them.
  ///
  /// @param afterCommit see [Connection#afterCommit]
  /// @param walBytesKept what the log's file keeps when it is begun anew
  void leaveCheckpoints(IntConsumer afterCommit, long walBytesKept) {
    connection.exec("PRAGMA journal_size_limit = " + walBytesKept);
    connection.afterCommit(afterCommit);
  }

  /// Copies the write-ahead log into the database file; nobody writes meanwhile.
  ///
  /// @param readersLeave how long to wait for those who read from the log
  /// @return false if some still do
  boolean checkpoint(Checkpoint.Mode mode, Duration readersLeave) {
    connection.busyTimeout(readersLeave);
    Duration listenerLeaves =
        mode == Checkpoint.Mode.TRUNCATE ? Checkpointer.LISTENER_LEAVES : readersLeave;
    boolean free = feed == null || feed.listener().letGo(listenerLeaves);
    try {
      return free && connection.checkpoint(mode).complete();
    } finally {
      connection.busyTimeout(Connections.BUSY_TIMEOUT);
      if (feed != null) {
        feed.listener().holdAgain();
      }
    }
  }

  /// Looks through the whole version log and removes what is overwritten, as a running node does
  /// in small steps.
  public void pruneLog() {
    var pruner = new LogPruner(engine.sql());
    LogPruner.Position at = LogPruner.Position.START;
    while (at != null) {
      LogPruner.Found found = pruner.look(at, LogPruning.ENTRIES_PER_STEP);
      if (!found.isEmpty()) {
        prune(found);
      }
      at = found.next();
    }
  }

  /// Has rows of which nothing is known begin with this causal length from now on, unless they
  /// begin with a greater one already.
  public void beginLives(long from) {
    inTransaction(
        () -> {
          if (engine.beginLives(from)) {
            connection.forgetStatements(); // made for the triggers of before
          }
        });
  }

  /// See [dev.verdigris.crr.tables.ReplicatedTable#firstLife].
  public long firstLife() {
    return engine.firstLife();
  }

  /// What a step of [#claim] has done.
  ///
  /// @param next where the next one begins; null if all is done
  record Claimed(@Nullable Commit commit, Reaper.@Nullable Position next) {}

  /// Writes rows anew, in a transaction of ours, that only we have written and that
  /// began before [#firstLife].
  Claimed claim(Reaper.Position from) {
    begin();
    boolean durable = false;
    try {
      engine.refresh();
      PendingVersionVector draft = book.draft();
      DbVersion version = draft.get(actor).head().next();
      engine.beginCapture(version);
      Reaper.Position next;
      try {
        next = engine.claim(from, Reaping.CLOCKS_PER_STEP);
      } finally {
        engine.endCapture();
      }
      Commit commit = record(draft, version);
      commit();
      book.publish(draft);
      durable = true;
      return new Claimed(commit, next);
    } finally {
      end(durable);
    }
  }

  /// All steps of [#claim].
  public List<Commit> claimAll() {
    var commits = new ArrayList<Commit>();
    Reaper.Position at = Reaper.Position.START;
    while (at != null) {
      Claimed step = claim(at);
      if (step.commit() != null) {
        commits.add(step.commit());
      }
      at = step.next();
    }
    return commits;
  }

  /// Looks through all clocks and removes the tombstones that the rules let go, as a running node
  /// does in small steps. Those that ended later lives than any before stay until the next time.
  ///
  /// @return how many are gone
  public long reap(Reaper.Rules rules) {
    var reaper = new Reaper(engine.sql());
    long removed = 0;
    long lastLife = 0;
    Reaper.Position at = Reaper.Position.START;
    while (at != null) {
      Reaper.Found found = reaper.look(at, Reaping.CLOCKS_PER_STEP, rules);
      removed += found.isEmpty() ? 0 : reap(found);
      lastLife = Math.max(lastLife, found.lastLife());
      at = found.next();
    }
    beginLives(lastLife + 1);
    return removed;
  }

  /// Removes tombstones.
  ///
  /// @return how many
  int reap(Reaper.Found found) {
    int[] removed = {0};
    inTransaction(() -> removed[0] = engine.reap(found));
    return removed[0];
  }

  public TombstoneGcState standing() {
    return engine.standing();
  }

  public void keep(TombstoneGcState standing) {
    inTransaction(() -> engine.keep(standing));
  }

  /// Removes from the version log what was found.
  void prune(LogPruner.Found found) {
    inTransaction(() -> engine.prune(found));
  }

  /// See [LogPruner#keptBytes].
  void noteLogKept(long bytes) {
    inTransaction(() -> engine.noteLogKept(bytes));
  }

  /// See [Engine#logGrowth].
  VersionLog.Growth logGrowth() {
    return engine.logGrowth();
  }

  /// Writes something and takes it away again, to learn whether the disk has room for it.
  void probe() {
    inTransaction(engine::writeProbe);
    inTransaction(engine::dropProbe);
  }

  /// Has `check` run when everything of a transaction is written and nothing is durable yet; what
  /// it throws must undo all of it.
  void beforeCommit(Runnable check) {
    beforeCommit = check;
  }

  Connection connection() {
    return connection;
  }

  /// Gives back memory for pages, and what is left of the last transaction.
  void release() {
    engine.forgetTouched();
    Connections.release(connection);
  }

  private void begin() {
    engine.sql().control("BEGIN IMMEDIATE");
    if (feed != null) {
      feed.begin();
      feed = feed.isStopped() ? null : feed;
    }
  }

  private void commit() {
    commitAndTell();
    if (hasSchemaChange) {
      hasSchemaChange = false;
      schemaChanges.incrementAndGet();
    }
  }

  private void commitAndTell() {
    beforeCommit.run();
    if (feed == null) {
      engine.sql().control("COMMIT");
      return;
    }
    boolean durable = false;
    feed.offer();
    try {
      engine.sql().control("COMMIT");
      durable = true;
    } finally {
      feed.finish(durable);
    }
  }

  private void inTransaction(Runnable work) {
    begin();
    boolean durable = false;
    try {
      work.run();
      commit();
      durable = true;
    } finally {
      end(durable);
    }
  }

  private void end(boolean durable) {
    if (!durable) {
      undo();
    }
  }

  private void undo() {
    if (connection.inTransaction()) { // SQLite may have ended it by itself
      engine.sql().control("ROLLBACK");
    }
    engine.undone();
  }

  @Override
  public void close() {
    engine.close();
    connection.close();
  }
}

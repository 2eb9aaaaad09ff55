package dev.verdigris.store;

import dev.verdigris.crr.HiddenSchemaStats;
import dev.verdigris.crr.check.Digests;
import dev.verdigris.crr.conflicts.ListedConflict;
import dev.verdigris.crr.reap.Reaper;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.crr.versions.ChunkSink;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.RememberedMember;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaChange;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.schema.SchemaView;
import dev.verdigris.sqlite.Checkpoint;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.time.HybridClock;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The database of a running node, for all its threads.
///
/// One thread writes, clients' work before the cluster's; a few read for clients and one for the
/// node itself, each with a connection of its own. The methods may be called from any thread,
/// virtual ones too, and return when the work is done, unless they say otherwise.
public final class Store implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Store.class.getName());

  /// Connections for what the node itself reads, as changes for its peers. Clients' queries may
  /// take all of theirs for minutes; the cluster does not wait for that.
  private static final int OWN_READERS = 1;

  private final ActorId actor;
  private final Path file;
  private final Writer writer;
  private final Readers clientReaders;
  private final Readers ownReaders;
  private final InlineReaderPool briefReaders;
  private final DiskWatch disk = new DiskWatch();
  private final GroupCommit groupCommit;
  private final List<ReaderActivity> longReaders = new CopyOnWriteArrayList<>();
  private final Checkpointer checkpointer;
  private final LogPruning pruning;
  private final Reaping reaping;
  private final Maintenance maintenance;
  private final CommitNotifier announcements;
  private final LongSupplier schemaChanges;
  private final SortedMap<ActorId, ActorVersions> books; // guarded by itself
  private volatile int cacheKib;

  private Store(
      StoreConfig config,
      WalPolicy wal,
      Path file,
      Replica replica,
      HybridClock clock,
      StoreListener listener) {
    this.actor = replica.actor();
    this.file = file;
    this.disk.sees(DiskSpace.of(file.toFile()));
    this.cacheKib = readerCacheKib(config);
    this.books = new TreeMap<>(replica.books());
    this.announcements = new CommitNotifier(listener);
    this.schemaChanges = replica::schemaChanges;
    this.groupCommit =
        new GroupCommit(replica, disk, System::nanoTime, this::durable, announcements::tell);
    this.writer =
        new Writer(replica, groupCommit, config.localJobsMax(), announcements, listener::stopped);
    this.clientReaders = new Readers("reader", file, config.readers(), cacheKib);
    this.ownReaders = new Readers("own-reader", file, OWN_READERS, cacheKib);
    this.briefReaders = new InlineReaderPool(file, schemaChanges);
    this.longReaders.addAll(clientReaders.activities());
    this.checkpointer = new Checkpointer(file, wal, longReaders, writer, disk);
    this.pruning = new LogPruning(file, writer, replica::logGrowth);
    this.reaping =
        new Reaping(config.reaper(), clock, file, writer, pruning::sweepSoon, listener::livesBegin);
    var settling =
        new OrphanResolver(
            replica.actor(), replica::mayHaveOrphans, writer, settled -> tell(List.of(settled)));
    this.maintenance =
        new Maintenance(file, checkpointer, pruning, reaping, settling, writer, disk);
    replica.readFresh(listener.wantsChanges());
    replica.leaveCheckpoints(
        frames -> {
          if (checkpointer.committed(frames)) {
            maintenance.wake();
          }
        },
        wal.restartBytes());
    this.writer.start();
    this.maintenance.start();
  }

  /// Opens a database file.
  ///
  /// @param listener is told of commits and of the end
  /// @throws IllegalArgumentException if the replica is not in a file, which readers could not
  /// share
  public static Store open(StoreConfig config, HybridClock clock, StoreListener listener) {
    return open(config, WalPolicy.of(config.walThresholdBytes()), clock, listener);
  }

  static Store open(StoreConfig config, WalPolicy wal, HybridClock clock, StoreListener listener) {
    if (!(config.replica().location() instanceof ReplicaConfig.Location.File(Path file))) {
      throw new IllegalArgumentException("a store needs a file");
    }
    Vacuum.forget(file);
    Replica replica = Replica.open(config.replica().withCache(writerCacheKib(config)), clock);
    try {
      return new Store(config, wal, file, replica, clock, listener);
    } catch (Throwable e) {
      replica.close();
      throw e;
    }
  }

  /// Takes what can change while it runs: how much memory the pages have, what a commit waits
  /// for, how long the write-ahead log grows and which tombstones are removed. Connections of
  /// [#openReader] keep their memory.
  public void tune(StoreConfig config) {
    WalPolicy wal = WalPolicy.of(config.walThresholdBytes());
    writer.call(
        replica -> {
          replica.tune(config.replica().withCache(writerCacheKib(config)), wal.restartBytes());
          return true;
        });
    checkpointer.use(wal);
    reaping.use(config.reaper());
    cacheKib = readerCacheKib(config);
    clientReaders.useCache(cacheKib);
    ownReaders.useCache(cacheKib);
  }

  /// Half of the memory for pages, since it goes through the clocks too; the readers share the
  /// other half.
  private static int writerCacheKib(StoreConfig config) {
    return Math.max(config.replica().cacheKib() / 2, ReplicaConfig.CACHE_KIB_MIN);
  }

  private static int readerCacheKib(StoreConfig config) {
    return Math.max(
        config.replica().cacheKib() / 2 / (config.readers() + OWN_READERS),
        ReplicaConfig.CACHE_KIB_MIN);
  }

  public ActorId actor() {
    return actor;
  }

  /// What is held of every actor as of the last commit.
  public SortedMap<ActorId, ActorVersions> books() {
    synchronized (books) {
      return Collections.unmodifiableSortedMap(new TreeMap<>(books));
    }
  }

  /// What stopped the writer, after which nothing is written any more; null while all is well.
  public @Nullable Throwable failure() {
    return writer.death();
  }

  /// Whether the disk takes what is written.
  public Health health() {
    return disk.health();
  }

  /// What is free on the disk, as of a second ago.
  public DiskSpace room() {
    return disk.room();
  }

  /// How many transactions of clients were committed.
  public long clientWrites() {
    return groupCommit.transactions();
  }

  public StoreStats stats() {
    return new StoreStats(
        disk.health(),
        disk.room(),
        groupCommit.transactions(),
        groupCommit.groups(),
        checkpointer.stats(),
        pruning.prunedBytes(),
        reaping.stats());
  }

  /// Runs a client's transaction on the writer's thread; see [Replica#transact]. A statement that
  /// runs when the deadline passes is interrupted.
  ///
  /// Transactions that wait at the same time become durable together, none of them before this
  /// returns for one of them. They do not see or hurt each other, but `work` may be run again if
  /// another has ended what they share: it must have no effect but through its session, and must
  /// wait for nothing. Work that cannot promise that is for [#transactAlone].
  ///
  /// @throws StoreException if it did not get its turn; nothing was changed
  public <T extends @Nullable Object, X extends Exception> LocalResult<T> transact(
      Deadline deadline, LocalWork<T, X> work) throws X {
    return run(new LocalTransaction<>(deadline, work, true));
  }

  /// How a transaction ended: what [#transact] returns or throws.
  public interface Outcome<T extends @Nullable Object, X extends Exception> {
    LocalResult<T> get() throws X;
  }

  /// As [#transact], but does not wait. The caller answers the client and calls [#announce] then.
  ///
  /// @param deadline is looked at when its turn comes, not before
  /// @param isSmall if so, it is done before this returns when nobody else writes and it takes no
  ///     longer than [GroupCommit#BRIEF_NANOS_MAX]
  /// @param ended is called once, on the thread that writes, with an outcome that is there, maybe
  ///     before the [StoreListener] hears of it. Must be quick: all writers wait meanwhile
  /// @throws StoreException if there is no room; then `ended` is not called
  public <T extends @Nullable Object, X extends Exception> void begin(
      Deadline deadline, LocalWork<T, X> work, boolean isSmall, Consumer<Outcome<T, X>> ended) {
    var transaction =
        new LocalTransaction<>(deadline, work, true, true, done -> ended.accept(done::await));
    if (isSmall) {
      writer.runBriefly(transaction);
    } else {
      writer.addLocal(transaction);
    }
  }

  /// As [#transact] for who answers a client at once and calls [#announce] then: only there may
  /// the [StoreListener] hear of it.
  public <T extends @Nullable Object, X extends Exception> LocalResult<T> transactPromptly(
      Deadline deadline, LocalWork<T, X> work) throws X {
    return run(new LocalTransaction<>(deadline, work, true, true, _ -> {}));
  }

  /// Tells the [StoreListener] of versions that it has not heard of yet.
  public void announce() {
    writer.announce();
  }

  /// As [#transact] for work that is run at most once and shares its transaction with nobody, as
  /// when a client decides on its next statement by what the last one answered. All other
  /// writers wait meanwhile.
  public <T extends @Nullable Object, X extends Exception> LocalResult<T> transactAlone(
      Deadline deadline, LocalWork<T, X> work) throws X {
    return run(new LocalTransaction<>(deadline, work, false));
  }

  /// Prepares the connection that writes for what clients of a protocol send, as by functions of
  /// SQL. Returns when that is done.
  public void prepareWriter(Consumer<Connection> work) {
    this.<@Nullable Object, RuntimeException>write(
        Deadline.NONE,
        replica -> {
          work.accept(replica.connection());
          return null;
        });
  }

  /// Begins a transaction whose client decides on each step by what the last one answered.
  /// Nothing is held before the first.
  public InteractiveTransaction dialogue() {
    return new InteractiveTransaction(writer::addLocal, writer::hasWaiting);
  }

  private <T extends @Nullable Object, X extends Exception> LocalResult<T> run(
      LocalTransaction<T, X> transaction) throws X {
    writer.run(transaction);
    return transaction.await();
  }

  /// Runs a client's query on a reader's thread, in one snapshot. A statement that runs when the
  /// deadline passes is interrupted.
  ///
  /// @throws StoreException if it did not get its turn
  public <T extends @Nullable Object, X extends Exception> T query(
      Deadline deadline, QueryWork<T, X> work) throws X {
    return read(clientReaders, deadline, reader -> Checked.run(() -> guarded(reader, work)));
  }

  /// As [#query] for a thread that serves others as well and must not wait: runs the query there
  /// if that takes no longer than [InlineReaderPool#NANOS_MAX]. For one statement, which is its own
  /// transaction: what columns it has is sure only after its first step.
  ///
  /// @return null if it does, or no connection is free; `work` may have begun
  public <T, X extends Exception> @Nullable T queryBriefly(QueryWork<T, X> work) throws X {
    return briefReaders.read(work);
  }

  private static <T extends @Nullable Object, X extends Exception> T guarded(
      Readers.Reader reader, QueryWork<T, X> work) throws X {
    reader.sql().control("BEGIN");
    try {
      reader.connection().refreshSchema();
      reader.guard().on();
      return work.run(new QuerySession(reader));
    } catch (Exception e) {
      if (reader.activity().isInterrupted()) {
        throw tooOld(e);
      }
      throw e;
    } finally {
      reader.guard().off();
      reader.connection().stopWhen(null);
      reader.sql().control("COMMIT");
    }
  }

  /// Has something done with the replica itself, in turn with what peers have written.
  <T> T onWriter(Function<Replica, T> work) {
    return writer.call(work);
  }

  private static StoreException tooOld(Exception cause) {
    return new StoreException(
        StoreException.Reason.SNAPSHOT_TOO_OLD,
        "the query was ended: it"
            + " ran for so long that what was written meanwhile filled the write-ahead log",
        cause);
  }

  /// Merges a batch on the writer's thread and then, there, tells what became of it. Does not
  /// wait.
  ///
  /// @param done gets null if the batch failed as a whole, in which case nothing was changed
  /// @throws StoreException if there is no room, and then `done` gets nothing
  public void apply(List<Changeset> batch, Consumer<@Nullable RemoteResult> done) {
    writer.addRemote(
        new Writer.Alone() {
          @Override
          public void run(Replica replica) {
            RemoteResult result = null;
            try {
              result = replica.apply(batch);
              disk.committed();
              learn(result.books());
              if (result.schema() != null) {
                followed(result.schema());
              }
              if (result.settled() != null) {
                tell(List.of(result.settled()));
              }
            } catch (RuntimeException e) {
              disk.suspect(e);
              if (Writer.isFatal(e)) {
                throw e;
              }
              LOG.log(Level.WARNING, "store.batch-failed", e);
            } finally {
              done.accept(result);
            }
          }

          @Override
          public void refuse(StoreException why) {
            done.accept(null);
          }

          @Override
          public Deadline deadline() {
            return Deadline.NONE;
          }
        });
  }

  /// Reads what we hold of these needs, piece by piece. While `sink` runs, on the caller's
  /// thread, no transaction is open and no reader is taken: it may wait for the network.
  public void read(List<Need> needs, ChunkSink sink) {
    for (Need need : needs) {
      ChangesReader.Cursor at = ChangesReader.Cursor.START;
      while (at != null) {
        ChangesReader.Cursor from = at;
        var piece = new ArrayList<Changeset>();
        at =
            read(
                ownReaders,
                Deadline.NONE,
                reader -> reader.changes().read(need, from, sink.into(piece)));
        piece.forEach(sink::accept);
      }
    }
  }

  /// Reads a version of our own as it is now, to be broadcast; as [#read].
  public void readVersion(DbVersion own, ChunkSink sink) {
    read(List.of(new Need.Whole(actor, VersionRange.single(own))), sink);
  }

  /// See [Replica#applySchema(List)].
  public SchemaResult applySchema(Deadline deadline, List<String> statements) {
    return applySchema(deadline, SchemaText.all("schema", statements), Permission.ADDITIVE);
  }

  /// See [Replica#applySchema(List, Permission)].
  public SchemaResult applySchema(
      Deadline deadline, List<SchemaText> texts, Permission permission) {
    return write(
        deadline,
        replica -> {
          SchemaResult result = replica.applySchema(texts, permission);
          if (result.commit() != null) {
            tell(List.of(result.commit()));
          }
          // Nobody can write to a table that refers to one which is gone.
          followed(replica.followSchema());
          return result;
        });
  }

  /// See [Replica#govern].
  public SchemaResult govern(Deadline deadline, Ddl ddl) {
    return write(
        deadline,
        replica -> {
          SchemaResult result = replica.govern(ddl);
          followed(result);
          return result;
        });
  }

  /// Tells of tables that were made what the cluster says.
  private void followed(SchemaResult result) {
    SchemaChange.Outcome outcome = result.outcome();
    if (!outcome.changed().isEmpty()) {
      LOG.log(Level.INFO, "schema of the cluster followed changed={0}", outcome.changed());
    }
    outcome
        .refused()
        .forEach(
            (table, reason) ->
                LOG.log(
                    Level.WARNING,
                    "table of the cluster cannot be here what it is elsewhere table={0} reason={1}",
                    table,
                    reason));
    outcome
        .overruled()
        .forEach(
            lost ->
                LOG.log(
                    Level.WARNING,
                    "definition overruled by one that another node made at the same time: {0}",
                    lost));
    if (result.commit() != null) {
      tell(List.of(result.commit()));
    }
  }

  /// What is held of every actor, as the database says and not, as [#books], what we remember of
  /// it.
  public SortedMap<ActorId, ActorVersions> storedBooks() {
    return write(Deadline.NONE, Replica::storedBooks);
  }

  /// As the other, handed over on the writer's thread before anything else is written.
  public void storedBooks(Consumer<SortedMap<ActorId, ActorVersions>> taker) {
    this.<@Nullable Object, RuntimeException>write(
        Deadline.NONE,
        replica -> {
          taker.accept(replica.storedBooks());
          return null;
        });
  }

  /// Tries again to merge the versions that are parked.
  ///
  /// @return the rows that have changed, and what is parked still
  public RemoteResult retryParked() {
    return write(Deadline.NONE, Replica::retryParked);
  }

  /// Copies the write-ahead log into the database file and empties it. Nobody writes meanwhile.
  ///
  /// @param readersLeave how long to wait for those who read from the log
  /// @return false if some still do
  public boolean checkpoint(Duration readersLeave) {
    return write(
        Deadline.NONE, replica -> replica.checkpoint(Checkpoint.Mode.TRUNCATE, readersLeave));
  }

  /// Prepares to give the disk back what deleted rows have left free in the file.
  ///
  /// @param writersWaitMax if it takes longer, nothing is changed
  public Vacuum vacuum(Duration writersWaitMax) {
    return vacuum(writersWaitMax, () -> DiskSpace.of(file.toFile()));
  }

  Vacuum vacuum(Duration writersWaitMax, Supplier<DiskSpace> room) {
    return new Vacuum(this, file, checkpointer, writersWaitMax, room);
  }

  public Vacuum.FreePages freePages() {
    return read(ownReaders, Deadline.NONE, reader -> Vacuum.FreePages.read(reader.connection()));
  }

  /// How many bytes the pages have that hold something, wherever they are.
  public long usedBytes() {
    return read(
        ownReaders, Deadline.NONE, reader -> Vacuum.FreePages.othersBytes(reader.connection()));
  }

  /// Has `listener` told what transactions touch, instead of who was told before, until the feed
  /// is stopped.
  ///
  /// @param begun runs on the caller's thread when telling has begun, before anything else is
  ///     written: for a first snapshot
  /// @throws StoreException if the store closes or has too much to do
  public Feed listen(FeedListener listener, Consumer<Feed> begun) {
    var still = new BlockingResult<Feed>();
    var goOn = new CountDownLatch(1);
    writer.addLocal(
        new Writer.Alone() {
          @Override
          public void run(Replica replica) {
            still.complete(replica.listen(listener));
            Threads.await(goOn);
          }

          @Override
          public void refuse(StoreException why) {
            still.fail(why);
          }

          @Override
          public Deadline deadline() {
            return Deadline.NONE;
          }
        });
    Feed feed = still.get(Deadline.NONE);
    try {
      begun.accept(feed);
    } finally {
      goOn.countDown();
    }
    return feed;
  }

  /// A connection that only reads, for a thread of the caller's that closes it before the store.
  public Connection openReader() {
    return Connections.reader(file, cacheKib);
  }

  /// A connection for a client who stays, for a platform thread of the caller's that closes it
  /// before the store.
  ///
  /// @param name to be shown to who looks for long queries
  /// @param stop asked while a query runs, whether it is to be interrupted
  public ClientReader openClientReader(String name, BooleanSupplier stop) {
    ReaderActivity activity = addReader(name);
    try {
      return new ClientReader(file, activity, stop, schemaChanges, () -> removeReader(activity));
    } catch (Throwable e) {
      removeReader(activity);
      throw e;
    }
  }

  /// Takes in somebody who runs queries through [#openReader] that may take long. While they keep
  /// the write-ahead log from being emptied they are reported, and at last interrupted.
  ///
  /// @param name to be shown
  public ReaderActivity addReader(String name) {
    var activity = new ReaderActivity(name);
    longReaders.add(activity);
    return activity;
  }

  public void removeReader(ReaderActivity activity) {
    longReaders.remove(activity);
  }

  /// What is held beside what the schema shows.
  public HiddenSchemaStats schemaStock() {
    return read(ownReaders, Deadline.NONE, reader -> HiddenSchemaStats.read(reader.sql()));
  }

  /// The conflicts that nobody has settled.
  ///
  /// @param max how many at most
  public List<ListedConflict> conflicts(int max) {
    return read(ownReaders, Deadline.NONE, reader -> ListedConflict.read(reader.sql(), max));
  }

  public long conflictCount() {
    return read(ownReaders, Deadline.NONE, reader -> ListedConflict.count(reader.sql()));
  }

  /// What the replicated tables are, for people.
  public SchemaView schemaView() {
    return read(ownReaders, Deadline.NONE, reader -> SchemaView.read(reader.sql()));
  }

  public ContentDigest digest() {
    Digests.Sums sums = read(ownReaders, Deadline.NONE, reader -> reader.digests().read());
    return new ContentDigest(sums.rowCount(), sums.rows(), sums.clocks(), sums.tombstones());
  }

  public void remember(List<RememberedMember> members) {
    this.<@Nullable Object, RuntimeException>write(
        Deadline.NONE,
        replica -> {
          replica.remember(members);
          return null;
        });
  }

  public TombstoneGcState standing() {
    return write(Deadline.NONE, Replica::standing);
  }

  public void keep(TombstoneGcState standing) {
    this.<@Nullable Object, RuntimeException>write(
        Deadline.NONE,
        replica -> {
          replica.keep(standing);
          return null;
        });
  }

  /// Nobody needs tombstones of deletions from before this, in seconds since 1970: those that the
  /// configuration lets go are removed by and by. Does not wait.
  public void forget(long before) {
    reaping.allow(before);
  }

  /// Has rows of which nothing is known begin with this causal length, and writes those anew, as
  /// transactions of ours, that only we have written.
  ///
  /// @return the causal length with which rows begin
  public long beginLives(long from) {
    long first =
        write(
            Deadline.NONE,
            replica -> {
              replica.beginLives(from);
              return replica.firstLife();
            });
    Reaper.Position at = Reaper.Position.START;
    while (at != null) {
      Reaper.Position next = at;
      at =
          write(
                  Deadline.NONE,
                  replica -> {
                    Replica.Claimed step = replica.claim(next);
                    if (step.commit() != null) {
                      tell(List.of(step.commit()));
                    }
                    return step;
                  })
              .next();
    }
    return first;
  }

  /// The causal length with which rows of which nothing is known begin.
  public long firstLife() {
    return write(Deadline.NONE, Replica::firstLife);
  }

  /// Which cluster we belong to, 0 to 65,535; 0 unless it was set.
  public int clusterId() {
    return read(ownReaders, Deadline.NONE, reader -> reader.members().clusterId());
  }

  /// Returns when it is durable.
  public void setClusterId(int id) {
    this.<@Nullable Object, RuntimeException>write(
        Deadline.NONE,
        replica -> {
          replica.setClusterId(id);
          return null;
        });
  }

  public List<RememberedMember> remembered() {
    return read(ownReaders, Deadline.NONE, reader -> reader.members().load());
  }

  /// @param commits of one transaction of SQLite, in their order
  private void tell(List<Commit> commits) {
    durable(commits);
    announcements.tell();
  }

  private void durable(List<Commit> commits) {
    if (!commits.isEmpty()) {
      synchronized (books) {
        books.put(actor, commits.getLast().book());
      }
      announcements.add(commits);
    }
  }

  private void learn(SortedMap<ActorId, ActorVersions> moved) {
    synchronized (books) {
      books.putAll(moved);
    }
  }

  private <T extends @Nullable Object, X extends Exception> T write(
      Deadline deadline, Function<Replica, T> work) throws X {
    var result = new BlockingResult<T>();
    writer.addLocal(
        new Writer.Alone() {
          @Override
          public void run(Replica replica) {
            if (!result.begin()) {
              return;
            }
            try {
              result.complete(until(deadline, replica.connection(), () -> work.apply(replica)));
            } catch (Throwable e) {
              disk.suspect(e);
              result.fail(Checked.unwrap(e));
              if (Writer.isFatal(e)) {
                throw e;
              }
            }
          }

          @Override
          public void refuse(StoreException why) {
            result.fail(why);
          }

          @Override
          public Deadline deadline() {
            return deadline;
          }
        });
    return result.get(deadline);
  }

  private static <T extends @Nullable Object, X extends Exception> T read(
      Readers readers, Deadline deadline, Function<Readers.Reader, T> work) throws X {
    var result = new BlockingResult<T>();
    readers.add(
        new Readers.Job() {
          @Override
          public void run(Readers.Reader reader) {
            if (!result.begin()) {
              return;
            }
            try {
              Deadline end = deadline.orWhen(reader.activity()::isInterrupted);
              result.complete(until(end, reader.connection(), () -> work.apply(reader)));
            } catch (Throwable e) {
              result.fail(Checked.unwrap(e));
            }
          }

          @Override
          public void refuse(StoreException why) {
            result.fail(why);
          }

          @Override
          public Deadline deadline() {
            return deadline;
          }
        });
    return result.get(deadline);
  }

  private static <T extends @Nullable Object> T until(
      Deadline deadline, Connection connection, Supplier<T> work) {
    if (!deadline.canPass()) {
      return work.get();
    }
    connection.stopWhen(deadline::hasPassed);
    try {
      return work.get();
    } finally {
      connection.stopWhen(null);
    }
  }

  /// Finishes what is under way, refuses what waits, and closes the database.
  @Override
  public void close() {
    maintenance.close();
    clientReaders.close();
    ownReaders.close();
    briefReaders.close();
    writer.close();
  }
}

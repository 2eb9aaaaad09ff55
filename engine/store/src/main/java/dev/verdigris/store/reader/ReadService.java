package dev.verdigris.store.reader;

import dev.verdigris.crr.types.ChunkSink;
import dev.verdigris.crr.verify.ContentReader;
import dev.verdigris.crr.versions.ChangesReader;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ClientReader;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.QueryWork;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StatementRegistry;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.concurrent.WrappedCheckedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Owns the read connections of a store and chooses one for each read. Thread-safe.
public final class ReadService implements AutoCloseable {
  /// The number of connections reserved for the node's own reads, such as changes for peers. Client
  /// queries can occupy the client pool for minutes, and replication must not wait for them.
  private static final int INTERNAL_READERS = 1;

  /// The number of further readers for users that find the configured ones occupied by other users.
  private static final int SPARE_READERS = 12;

  private final StatementRegistry statements;
  private final ReaderFactory factory;
  private final LongSupplier schemaGeneration;
  private final ReaderPool clientPool;
  private final ReaderPool internalPool;
  private final InlineReaderPool inlinePool;
  private final VerifyReader verifyReader;
  private final List<ReaderActivity> monitoredReaders = new CopyOnWriteArrayList<>();
  private final SessionAdmission sessions =
      new SessionAdmission(MemoryPlan.PROCESS::hasHeadroomWithFullHeap);
  private volatile int cacheKib;

  /// @param schemaGeneration a counter that increases after each committed schema change
  public ReadService(
      Path file,
      StoreConfig config,
      LongSupplier schemaGeneration,
      Consumer<SqliteException> onCorruption) {
    this.factory = new ReaderFactory(file, onCorruption);
    this.schemaGeneration = schemaGeneration;
    this.cacheKib = cacheKibPerReader(config);
    this.clientPool = new ReaderPool("reader", factory, config.readers(), SPARE_READERS, cacheKib);
    this.internalPool = new ReaderPool("own-reader", factory, INTERNAL_READERS, cacheKib);
    this.inlinePool = new InlineReaderPool(factory, schemaGeneration);
    this.verifyReader = new VerifyReader(factory);
    this.monitoredReaders.addAll(clientPool.activities());
    // Last, because its thread may call back at once.
    this.statements = new StatementRegistry(this::closeIdleConnections);
  }

  /// Called when the process is short of memory. Each connection holds a parsed copy of the schema.
  private void closeIdleConnections() {
    clientPool.closeIdleConnections();
    internalPool.closeIdleConnections();
    inlinePool.closeIdleConnections();
    verifyReader.closeIdleConnection();
  }

  /// The readers share half of the page cache. The writer has the other half.
  private static int cacheKibPerReader(StoreConfig config) {
    return Math.max(
        config.replica().cacheKib() / 2 / (config.readers() + INTERNAL_READERS),
        ReplicaConfig.CACHE_KIB_MIN);
  }

  public StatementRegistry statements() {
    return statements;
  }

  /// Applies a new page cache size to the pools and to connections that are opened later.
  public void reconfigure(StoreConfig config) {
    cacheKib = cacheKibPerReader(config);
    clientPool.setCacheSize(cacheKib);
    internalPool.setCacheSize(cacheKib);
  }

  /// See [dev.verdigris.store.QueryExecutor#query].
  public <T extends @Nullable Object, X extends Exception> T query(
      Deadline deadline, QueryWork<T, X> work) throws X {
    return clientPool.call(
        deadline, reader -> WrappedCheckedException.run(() -> runAsClient(reader, work)));
  }

  /// See [dev.verdigris.store.QueryExecutor#queryOrTrial].
  public <T> T queryOrTrial(
      Deadline deadline,
      QueryWork<T, RuntimeException> work,
      QueryWork<Optional<T>, RuntimeException> trial) {
    return clientPool.callOrTrial(
        deadline, reader -> runAsClient(reader, work), reader -> runAsClient(reader, trial));
  }

  private static <T extends @Nullable Object, X extends Exception> T runAsClient(
      ReaderPool.Reader reader, QueryWork<T, X> work) throws X {
    reader.sql().control("BEGIN");
    try {
      reader.connection().refreshSchema();
      reader.authorizer().enable();
      return work.run(new ReadSession(reader));
    } catch (Exception e) {
      if (reader.activity().isInterrupted()) {
        throw new StoreException(
            StoreException.Reason.SNAPSHOT_TOO_OLD,
            "the query was interrupted because it ran so long that the write-ahead log exceeded its"
                + " size limit",
            e);
      }
      throw e;
    } finally {
      reader.authorizer().disable();
      reader.connection().stopWhen(null);
      reader.sql().control("COMMIT");
    }
  }

  /// See [dev.verdigris.store.ClientSql#tryQueryInline].
  public <T, X extends Exception> @Nullable T tryQueryInline(QueryWork<T, X> work) throws X {
    return inlinePool.read(statements, work);
  }

  /// Runs `work` on the connection that is reserved for the node itself, and waits for the result.
  public <T extends @Nullable Object> T readInternal(Function<ReaderPool.Reader, T> work) {
    return internalPool.<T, RuntimeException>call(Deadline.NONE, work);
  }

  /// Runs `work` on the connection that is reserved for the comparison with peers.
  public <T> T readContent(Function<ContentReader, T> work) {
    return verifyReader.read(work);
  }

  /// See [dev.verdigris.store.Replication#read].
  public void readChanges(List<Need> needs, ChunkSink sink) {
    for (Need need : needs) {
      readPages((changes, from, page) -> changes.read(need, from, page), sink);
    }
  }

  /// See [dev.verdigris.store.Replication#readForBroadcast].
  public void readForBroadcast(
      DbVersion version, SortedMap<ActorId, ActorVersions> earlier, ChunkSink sink) {
    readPages(
        (changes, from, page) -> changes.readForBroadcast(version, earlier, from, page), sink);
  }

  private interface PageReader {
    ChangesReader.@Nullable Cursor read(
        ChangesReader changes, ChangesReader.Cursor from, ChunkSink page);
  }

  private void readPages(PageReader pages, ChunkSink sink) {
    ChangesReader.Cursor cursor = ChangesReader.Cursor.START;
    while (cursor != null) {
      ChangesReader.Cursor from = cursor;
      var batch = new ArrayList<Changeset>();
      cursor = readInternal(reader -> pages.read(reader.changes(), from, sink.into(batch)));
      sink.beginPage();
      batch.forEach(sink::accept);
    }
  }

  /// See [dev.verdigris.store.ChangeSource#openReader].
  public Connection openConnection() {
    return factory.open(cacheKib);
  }

  /// See [dev.verdigris.store.ClientSql#openClientReader].
  public ClientReader openClientReader(String name, BooleanSupplier shouldInterrupt) {
    ReaderActivity activity = register(name);
    Runnable onClose =
        () -> {
          unregister(activity);
          sessions.release();
        };
    try {
      return sessions.admit(
          () -> new DedicatedReader(factory, activity, shouldInterrupt, schemaGeneration, onClose));
    } catch (Throwable e) {
      unregister(activity);
      throw e;
    }
  }

  /// Adds a reader to [#monitoredReaders].
  public ReaderActivity register(String name) {
    var activity = new ReaderActivity(name);
    monitoredReaders.add(activity);
    return activity;
  }

  public void unregister(ReaderActivity activity) {
    monitoredReaders.remove(activity);
  }

  /// Returns a live view of the readers that may hold a read snapshot for a long time.
  public List<ReaderActivity> monitoredReaders() {
    return Collections.unmodifiableList(monitoredReaders);
  }

  @Override
  public void close() {
    clientPool.close();
    internalPool.close();
    inlinePool.close();
    verifyReader.close();
    statements.close();
  }
}

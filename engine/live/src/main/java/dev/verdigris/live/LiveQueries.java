package dev.verdigris.live;

import dev.verdigris.live.SubscriptionRejectedException.Reason;
import dev.verdigris.live.plan.Planner;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ChangeSource;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.StatementOrigin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The entry point for live queries. Keeps each result equal to what a new `SELECT` would return,
/// and publishes the changes to subscribers.
///
/// Subscriptions with the same text, after parameter expansion, share one live query. Results, IDs
/// and changes survive a restart. All methods may be called from any thread, including virtual
/// threads.
public final class LiveQueries implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LiveQueries.class.getName());

  /// The number of threads for full evaluations.
  static final int RUNNERS = 2;

  /// The limit to which that pool grows while all threads run long queries and others are waiting.
  /// It is lower on a small heap, because each thread may hold a large row and the changed rows.
  static final int RUNNERS_MAX = Math.clamp(MemoryPlan.PROCESS.heapBytes() >> 26, RUNNERS, 16);

  /// The number of threads that read stored results for clients.
  static final int READERS = MemoryPlan.PROCESS.scaleConnections(4);

  /// The limit on the total length of all expanded queries, in characters.
  private static final long TEXT_CHARS_MAX = MemoryPlan.PROCESS.heapBytes() / 32;

  /// The length limit of one query. Parsing needs many times that much memory.
  private static final long TEXT_CHARS_EACH_MAX = MemoryPlan.PROCESS.heapBytes() / 256;

  /// How long a client's query may wait to be compiled.
  private static final Duration COMPILE_WAIT_MAX = Duration.ofSeconds(30);

  /// How long a subscriber may wait for syncing to start.
  private static final Duration SYNC_WAIT_MAX = Duration.ofSeconds(30);

  /// The interval at which it checks whether syncing has started.
  private static final Duration SYNC_POLL = Duration.ofMillis(20);

  /// The delay before live queries are reopened after a failure.
  static final Duration REOPEN_AFTER = Duration.ofSeconds(1);

  private final ChangeSource store;
  private final LiveConfig config;
  private final AtomicLong bytesInFiles = new AtomicLong();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition closing = lock.newCondition();
  private volatile Session session;
  private boolean closed; // Guarded by lock.

  /// The components that are opened together, and replaced together after a failure.
  private final class Session implements AutoCloseable {
    private final QueryRegistry registry = new QueryRegistry();
    private final LiveThread live;
    private final WorkerPool<QueryRunner> runners;
    private final WorkerPool<ResultReader> readers;
    private volatile @Nullable Throwable failure;

    private Session() {
      ResultTables.prepare(config.directory());
      live = new LiveThread(this::engine, config.nanoClock(), this::onFailure);
      var memory = new RunMemory(MemoryPlan.PROCESS.limitBytes(MemoryUse.LIVE_RESULTS));
      runners =
          new WorkerPool<>(
              "live-runner",
              MemoryPlan.PROCESS.scaleConnections(RUNNERS),
              () ->
                  new QueryRunner(
                      live, store, new ResultReader(config.directory(), bytesInFiles), memory));
      readers =
          new WorkerPool<>(
              "live-reader", READERS, () -> new ResultReader(config.directory(), bytesInFiles));
      live.start();
    }

    private LiveEngine engine() {
      return new LiveEngine(store, config, live, registry, runners);
    }

    /// Waits until the stored queries are in the registry.
    private void awaitLoaded() {
      live.call(_ -> true);
    }

    private void onFailure(Throwable cause) {
      failure = cause;
      for (LiveQuery query : registry.all()) {
        query.accepted().fail(new BlockingReply.StoppedException());
        query.setFailure(EventStream.Failure.UNAVAILABLE);
        query
            .channel()
            .end(
                EventJson.error(
                    "live queries stopped after an error: "
                        + cause
                        + "; subscribe again from the last change"));
      }
      Thread.ofPlatform().name("live-reopen").daemon().start(LiveQueries.this::reopen);
    }

    @Override
    public void close() {
      live.close();
      runners.close();
      registry.all().forEach(query -> query.channel().end(null));
      readers.close();
      registry.bufferedBytes().close();
      if (failure == null) {
        ResultTables.close(config.directory());
      }
    }
  }

  private LiveQueries(ChangeSource store, LiveConfig config) {
    this.store = store;
    this.config = config;
    this.session = new Session();
  }

  /// Moves stored results to another directory, unless that has results of its own. No node may be
  /// using them. If a crash interrupts the move, the next call completes it.
  public static void moveResults(Path from, Path to) throws IOException {
    ResultTables.move(from, to);
  }

  /// Opens the live queries stored in the configured directory, or starts with none. No other node
  /// may be using it.
  public static LiveQueries open(ChangeSource store, LiveConfig config) {
    try {
      Files.createDirectories(config.directory());
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "cannot store live queries in "
              + config.directory()
              + ": set db.subscriptions_path to another directory ("
              + failure.getClass().getSimpleName()
              + ": "
              + failure.getMessage()
              + ")",
          failure);
    }
    var opened = new LiveQueries(store, config);
    Session first = opened.session;
    try {
      first.awaitLoaded();
      return opened;
    } catch (BlockingReply.StoppedException _) {
      opened.close();
      throw first.failure instanceof RuntimeException cause
          ? cause
          : new IllegalStateException("live queries cannot be opened", first.failure);
    }
  }

  /// Reopens from disk, as after a crash, and compares the stored results with the database.
  /// Whether the cause was a full disk or a bug, clients can resume from their last change.
  private void reopen() {
    lock.lock();
    try {
      session.close();
      long remainingNanos = REOPEN_AFTER.toNanos();
      while (remainingNanos > 0 && !closed) {
        remainingNanos = closing.awaitNanos(remainingNanos);
      }
      if (!closed) {
        var reopened = new Session();
        try {
          reopened.awaitLoaded();
        } finally {
          session = reopened;
        }
      }
    } catch (BlockingReply.StoppedException _) {
      // The new session has failed too, and has scheduled the next attempt.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "failed to reopen live queries", e);
      Thread.ofPlatform().name("live-reopen").daemon().start(this::reopen);
    } finally {
      lock.unlock();
    }
  }

  /// Subscribes to a query, creating the live query if it does not exist yet.
  ///
  /// @param expander returns the text of the statement with its parameters replaced by values
  /// @throws SubscriptionRejectedException if the query cannot be a live query
  /// @throws SqliteException if it does not compile or the values cannot be bound
  public Subscription subscribe(String sql, Function<Statement, String> expander, Start start) {
    return subscribe(sql, expander, start, LiveQuery.NO_CLIENT, () -> false);
  }

  /// Like [#subscribe(String, Function, Start)], for a remote client.
  ///
  /// @param isDisconnected polled while this method waits; ends the wait once it is true
  public Subscription subscribe(
      String sql,
      Function<Statement, String> expander,
      Start start,
      StatementOrigin origin,
      BooleanSupplier isDisconnected) {
    return subscribe(sql, expander, start, origin, false, isDisconnected);
  }

  /// Like [#subscribe(String, Function, Start, StatementOrigin, BooleanSupplier)].
  ///
  /// @param isDurable whether the caller will call [#makeDurable]. A new query then needs no further
  ///     commit for that
  public Subscription subscribe(
      String sql,
      Function<Statement, String> expander,
      Start start,
      StatementOrigin origin,
      boolean isDurable,
      BooleanSupplier isDisconnected) {
    String expanded = expanded(sql, expander);
    boolean needsSortKeys = start instanceof Start.InBatches && Planner.isOrdered(sql);
    String text = needsSortKeys ? LiveQuery.SORT_KEYS_PREFIX + expanded : expanded;
    if (text.length() > TEXT_CHARS_EACH_MAX) {
      throw new SubscriptionRejectedException(
          Reason.TOO_LONG,
          "the query has "
              + text.length()
              + " characters after parameter expansion, but the limit for this node's heap size is "
              + TEXT_CHARS_EACH_MAX);
    }
    Session current = session;
    while (true) {
      LiveQuery query =
          current.registry.find(text, () -> create(current, text, start, origin, isDurable));
      var stream = new QueryStream(query, current.live, current.readers, start);
      if (current.registry.addSubscriber(query, stream)) {
        awaitAccepted(current, query, stream, start, isDisconnected);
        UUID id =
            query.isRestored()
                ? admit(current, stream, ids -> ids.admitByText(query, start))
                : query.id();
        if (id == null) {
          throw new SubscriptionRejectedException(
              Reason.NOT_FOUND,
              "change "
                  + start.after()
                  + " may have been lost with an earlier state of the disk: subscribe again without"
                  + " `from`");
        }
        return new Subscription(id, query.hash(), stream, query::columns);
      }
      if (current.live.isEnded()) {
        throw unavailable();
      }
    }
  }

  private LiveQuery create(
      Session current, String text, Start start, StatementOrigin origin, boolean isDurable) {
    if (start.isResume()) {
      throw new SubscriptionRejectedException(
          Reason.NOT_FOUND,
          "a `from` query param was supplied, but no existing subscription found");
    }
    if (current.registry.size() >= config.queriesMax()) {
      throw new SubscriptionRejectedException(
          Reason.TOO_MANY,
          "the limit of " + config.queriesMax() + " live queries has been reached");
    }
    if (current.registry.textChars() + text.length() > TEXT_CHARS_MAX) {
      throw new SubscriptionRejectedException(
          Reason.TOO_MANY, "the memory limit for the SQL text of live queries has been reached");
    }
    var query =
        new LiveQuery(
            UUID.randomUUID(),
            text,
            origin,
            config.nanoClock().getAsLong(),
            current.registry.bufferedBytes());
    if (isDurable) {
      query.markDurable();
    }
    current.live.submit(engine -> engine.queries().start(query));
    return query;
  }

  /// Returns the subscription ID of a stream, once it is stored. If there is none, closes the stream
  /// and returns null.
  private static @Nullable UUID admit(
      Session current, QueryStream stream, Function<SubscriptionIds, Optional<UUID>> admission) {
    UUID id = null;
    try {
      id =
          call(current, engine -> admission.apply(engine.queries().subscriptionIds())).orElse(null);
      return id;
    } finally {
      if (id == null) {
        stream.close();
      }
    }
  }

  private static SubscriptionRejectedException unavailable() {
    return new SubscriptionRejectedException(
        Reason.UNAVAILABLE, "live queries are temporarily unavailable");
  }

  private static void awaitAccepted(
      Session current,
      LiveQuery query,
      QueryStream stream,
      Start start,
      BooleanSupplier isDisconnected) {
    BooleanSupplier ended =
        () -> query.channel().isEnded() || current.live.isEnded() || isDisconnected.getAsBoolean();
    try {
      query.accepted().get(ended);
      if ((start instanceof Start.InBatches(var inner) ? inner : start) instanceof Start.Changes) {
        stream.awaitStart(ended); // From here on, every write is reported as a change.
      }
    } catch (BlockingReply.StoppedException _) {
      stream.close();
      throw unavailable();
    } catch (RuntimeException rejection) {
      stream.close();
      throw rejection;
    }
  }

  /// Returns the query with its parameters expanded, without running it.
  private String expanded(String sql, Function<Statement, String> expander) {
    return store.query(
        Deadline.after(COMPILE_WAIT_MAX),
        session -> {
          try (Statement statement = session.prepareFirst(sql)) {
            if (statement == null) {
              throw new SubscriptionRejectedException(
                  Reason.NOT_A_QUERY, "could not expand sql statement");
            }
            if (!statement.tail().isEmpty()) {
              throw new SubscriptionRejectedException(
                  Reason.NOT_A_QUERY, "Multiple statements provided");
            }
            return expander.apply(statement);
          } catch (SqliteException failure) {
            String rejection =
                failure.isDenied() ? "unsupported statement" : session.denialReason();
            throw rejection == null
                ? failure
                : new SubscriptionRejectedException(Reason.NOT_A_QUERY, rejection);
          }
        });
  }

  /// Subscribes to an existing query by a subscription ID. Returns null if there is no such ID, or
  /// if the subscriber has received a change that the disk has lost; see [SubscriptionIds].
  public @Nullable Subscription subscribeExisting(UUID id, Start start) {
    Session current = session;
    LiveQuery query = current.registry.find(id);
    if (query == null) {
      return null;
    }
    var stream = new QueryStream(query, current.live, current.readers, start);
    boolean isAdmitted =
        current.registry.addSubscriber(query, stream)
            && (!query.isRestored()
                || admit(current, stream, ids -> ids.admitById(query, id, start)) != null);
    return isAdmitted ? new Subscription(id, query.hash(), stream, query::columns) : null;
  }

  /// @throws SubscriptionRejectedException if live queries have stopped, so that a stored query may
  ///     appear to be missing
  public void requireAvailable() {
    Session current = session;
    if (current.failure != null || current.live.isEnded()) {
      throw unavailable();
    }
  }

  /// Blocks until a subscription would survive a power failure, for a subscriber that cannot start
  /// over. Does nothing if there is no such subscription.
  ///
  /// Once a client has received a change that the disk then loses, no later change can correct its
  /// result. While a durable query exists, changes are therefore synced before they are published.
  ///
  /// @param shouldStop polled while this method waits
  /// @throws SubscriptionRejectedException if the wait was stopped or took too long
  public void makeDurable(UUID id, BooleanSupplier shouldStop) {
    Session current = session;
    LiveQuery query = current.registry.find(id);
    if (query == null || query.isSynced(id)) {
      return;
    }
    Deadline deadline = Deadline.after(SYNC_WAIT_MAX);
    while (!call(current, engine -> engine.makeDurable(query, id))) {
      if (shouldStop.getAsBoolean() || deadline.hasPassed()) {
        throw unavailable();
      }
      LockSupport.parkNanos(SYNC_POLL.toNanos());
    }
    query.markSynced(id);
  }

  /// Rejects resumes after changes that another copy of this node may have sent. Call it when peers
  /// have revealed such a copy, just before [#close].
  ///
  /// @param mayBeMemoryCopy whether the copy may have been made while this process was running
  /// @throws SubscriptionRejectedException if live queries have stopped
  public void revokeAfterFork(boolean mayBeMemoryCopy) {
    Session current = session;
    call(
        current,
        engine -> {
          for (LiveQuery query : current.registry.all()) {
            engine.queries().subscriptionIds().revokeAfterFork(query, mayBeMemoryCopy);
          }
          return true;
        });
  }

  /// Subscribes to the updates of a replicated table.
  ///
  /// @throws SubscriptionRejectedException if there is no such table
  public Subscription updates(String table) {
    return call(session, engine -> engine.subscribeToTable(table));
  }

  /// Opens a feed of the keys that later transactions write in these replicated tables.
  ///
  /// @param wake called on any thread when the feed stops being empty, or ends; it must neither
  ///     block nor throw
  /// @throws SubscriptionRejectedException if a table does not exist
  public KeyFeed follow(Collection<String> tables, Runnable wake) {
    return call(session, engine -> engine.follow(tables, wake));
  }

  private static <T> T call(Session current, Function<LiveEngine, T> task) {
    try {
      return current.live.call(task);
    } catch (BlockingReply.StoppedException _) {
      throw unavailable();
    }
  }

  /// Returns all live queries, ordered by their text.
  public List<LiveInfo> list() {
    return session.registry.all().stream()
        .map(LiveQuery::info)
        .sorted(Comparator.comparing(LiveInfo::sql))
        .toList();
  }

  /// Returns the query with this subscription ID, or null if there is none.
  public @Nullable LiveInfo info(UUID id) {
    LiveQuery query = session.registry.find(id);
    return query == null ? null : query.info();
  }

  /// Returns whether two subscription IDs belong to the same existing query.
  public boolean isSameQuery(UUID one, UUID other) {
    QueryRegistry registry = session.registry;
    LiveQuery query = registry.find(one);
    return query != null && query == registry.find(other);
  }

  /// Returns the query whose text has this hash, or null if there is none.
  public @Nullable LiveInfo info(String hash) {
    return session.registry.all().stream()
        .filter(query -> query.hash().equals(hash))
        .map(LiveQuery::info)
        .findFirst()
        .orElse(null);
  }

  /// Blocks until all earlier commits have been published. Paused queries are re-evaluated
  /// immediately. Intended for tests, and for callers that have stopped writing and need the final
  /// results.
  public void awaitPublished() {
    var published = new BlockingReply<Boolean>();
    LiveThread live = session.live;
    live.submit(engine -> engine.whenPublished(() -> published.complete(true)));
    published.get(live::isEnded);
  }

  /// Blocks until the result of one query includes all earlier commits, even if the query is paused. Returns at once if there is no such query.
  ///
  /// @param shouldStop polled while this method waits
  /// @return false if the wait was stopped, or live queries have failed
  public boolean awaitCurrent(UUID id, BooleanSupplier shouldStop) {
    Session current = session;
    LiveQuery query = current.registry.find(id);
    return query == null || awaitCurrent(current, query, shouldStop);
  }

  /// Like [#awaitCurrent(UUID, BooleanSupplier)], for [#updates] and [#follow].
  public boolean awaitUpdates(BooleanSupplier shouldStop) {
    return awaitCurrent(session, null, shouldStop);
  }

  private static boolean awaitCurrent(
      Session current, @Nullable LiveQuery query, BooleanSupplier shouldStop) {
    var isCurrent = new BlockingReply<Boolean>();
    current.live.submit(engine -> engine.whenCurrent(query, () -> isCurrent.complete(true)));
    try {
      return isCurrent.get(() -> current.live.isEnded() || shouldStop.getAsBoolean());
    } catch (BlockingReply.StoppedException _) {
      return false;
    }
  }

  /// Ends all streams. The results stay on disk for the next start.
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      closing.signalAll();
      session.close();
    } finally {
      lock.unlock();
    }
  }
}

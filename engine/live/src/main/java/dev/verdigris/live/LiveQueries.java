package dev.verdigris.live;

import dev.verdigris.live.LiveRefused.Reason;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ChangeSource;
import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Queries whose results are kept equal to what a fresh SELECT would give, and the changes told to
/// whoever follows.
///
/// Queries of equal text, with their parameters filled in, are one. Results, ids and changes
/// outlive the process. The methods may be called from any thread, virtual ones too.
public final class LiveQueries implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LiveQueries.class.getName());

  /// Threads that run whole queries.
  static final int RUNNERS = 2;

  /// The same while all are at long ones and others wait. Fewer where the heap is small: each may
  /// hold a long row, and rows that have changed.
  static final int RUNNERS_MAX = Math.clamp(Runtime.getRuntime().maxMemory() >> 26, RUNNERS, 16);

  /// Threads that read results back from disk for clients.
  static final int READERS = 4;

  /// Characters of all queries, with their parameters filled in.
  private static final long TEXT_CHARS_MAX = Runtime.getRuntime().maxMemory() / 32;

  /// The same of one, which takes many times that while it is read.
  private static final long TEXT_CHARS_EACH_MAX = Runtime.getRuntime().maxMemory() / 256;

  /// How long a client's query may wait to be compiled.
  private static final Duration COMPILE_WAIT_MAX = Duration.ofSeconds(30);

  /// How long after a failure all is opened again.
  static final Duration REOPEN_AFTER = Duration.ofSeconds(1);

  private final ChangeSource store;
  private final LiveConfig config;
  private final AtomicLong bytesInFiles = new AtomicLong();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition closing = lock.newCondition();
  private volatile Session session;
  private boolean closed; // guarded by the lock

  /// All that works together from one opening to the next.
  private final class Session implements AutoCloseable {
    private final Registry registry = new Registry();
    private final LiveThread live;
    private final WorkerPool<Runner> runners;
    private final WorkerPool<StoredResults> readers;
    private volatile boolean failed;

    private Session() {
      ResultTables.prepare(config.directory());
      live = new LiveThread(this::engine, this::failed);
      var memory = new RunMemory(Runtime.getRuntime().maxMemory() / 4);
      runners =
          new WorkerPool<>(
              "live-runner",
              RUNNERS,
              () ->
                  new Runner(
                      live, store, new StoredResults(config.directory(), bytesInFiles), memory));
      readers =
          new WorkerPool<>(
              "live-reader", READERS, () -> new StoredResults(config.directory(), bytesInFiles));
      live.start();
    }

    private LiveEngine engine() {
      return new LiveEngine(store, config, live, registry, runners);
    }

    private void failed(Throwable why) {
      failed = true;
      for (LiveQuery query : registry.all()) {
        query.accepted().fail(new BlockingReply.Ended());
        query
            .channel()
            .end(
                Lines.error(
                    "live queries had to stop: " + why + "; follow again from the last change"));
      }
      Thread.ofPlatform().name("live-reopen").daemon().start(LiveQueries.this::reopen);
    }

    @Override
    public void close() {
      live.close();
      runners.close();
      registry.all().forEach(query -> query.channel().end(null));
      readers.close();
      if (!failed) {
        ResultTables.close(config.directory());
      }
    }
  }

  private LiveQueries(ChangeSource store, LiveConfig config) {
    this.store = store;
    this.config = config;
    this.session = new Session();
  }

  /// Removes the results that are in a folder, as the database that they are of is gone. No node
  /// may use them.
  public static void forget(Path directory) throws IOException {
    ResultTables.remove(directory);
  }

  /// Opens what was kept in the directory, or begins there.
  public static LiveQueries open(ChangeSource store, LiveConfig config) {
    try {
      Files.createDirectories(config.directory());
    } catch (IOException failure) {
      throw new UncheckedIOException(
          "cannot keep live queries in "
              + config.directory()
              + ": set db.subscriptions_path to another folder ("
              + failure.getClass().getSimpleName()
              + ": "
              + failure.getMessage()
              + ")",
          failure);
    }
    var opened = new LiveQueries(store, config);
    try {
      opened.session.live.call(_ -> true); // now what was kept is known
      return opened;
    } catch (BlockingReply.Ended failure) {
      opened.close();
      throw new IllegalStateException("live queries cannot be opened", failure);
    }
  }

  /// Begins anew with what is on disk, as after a crash: results are compared with the database.
  /// Whatever the reason is, a full disk or a bug, clients can come back with what they have.
  private void reopen() {
    lock.lock();
    try {
      session.close();
      long left = REOPEN_AFTER.toNanos();
      while (left > 0 && !closed) {
        left = closing.awaitNanos(left);
      }
      if (!closed) {
        session = new Session();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "live.reopen-failed", e);
      Thread.ofPlatform().name("live-reopen").daemon().start(this::reopen);
    } finally {
      lock.unlock();
    }
  }

  /// Follows a query, which is taken in if nobody has asked for it before.
  ///
  /// @param filling gives the text of the statement with values in the place of its parameters
  /// @throws LiveRefused if it cannot be followed
  /// @throws SqliteException if it does not compile, or does not take the values
  public Subscription subscribe(String sql, Function<Statement, String> filling, Start start) {
    String text = expanded(sql, filling);
    if (text.length() > TEXT_CHARS_EACH_MAX) {
      throw new LiveRefused(
          Reason.TOO_LONG,
          "the query has "
              + text.length()
              + " characters"
              + " with its parameters, of which this node's heap allows "
              + TEXT_CHARS_EACH_MAX);
    }
    Session now = session;
    while (true) {
      LiveQuery query = now.registry.find(text, () -> create(now, text, start));
      var stream = new QueryStream(query, now.readers, start);
      if (now.registry.follow(query, stream)) {
        awaitAccepted(now, query, stream, start);
        return new Subscription(query.id(), query.hash(), stream);
      }
      if (now.live.isEnded()) {
        throw unavailable();
      }
    }
  }

  private LiveQuery create(Session now, String text, Start start) {
    if (start.isReturn()) {
      throw new LiveRefused(
          Reason.NOT_FOLLOWED,
          "a `from` query param was supplied, but no existing subscription found");
    }
    if (now.registry.size() >= config.queriesMax()) {
      throw new LiveRefused(
          Reason.TOO_MANY, "there are " + config.queriesMax() + " live queries already");
    }
    if (now.registry.textChars() + text.length() > TEXT_CHARS_MAX) {
      throw new LiveRefused(
          Reason.TOO_MANY, "the texts of live queries take all memory there is for them");
    }
    var query =
        new LiveQuery(
            UUID.randomUUID(), text, config.nanoClock().getAsLong(), now.registry.untaken());
    now.live.submit(engine -> engine.start(query));
    return query;
  }

  private static LiveRefused unavailable() {
    return new LiveRefused(Reason.UNAVAILABLE, "live queries are not available now");
  }

  private static void awaitAccepted(Session now, LiveQuery query, QueryStream stream, Start start) {
    BooleanSupplier ended = () -> query.channel().isEnded() || now.live.isEnded();
    try {
      query.accepted().get(ended);
      if (start instanceof Start.Changes) {
        stream.awaitBegin(ended); // what is written from now on is a change
      }
    } catch (BlockingReply.Ended _) {
      stream.close();
      throw unavailable();
    } catch (RuntimeException refusal) {
      stream.close();
      throw refusal;
    }
  }

  /// The query with its parameters filled in. Nothing of it is run.
  private String expanded(String sql, Function<Statement, String> filling) {
    return store.query(
        Deadline.after(COMPILE_WAIT_MAX),
        session -> {
          try (Statement statement = session.prepareFirst(sql)) {
            if (statement == null) {
              throw new LiveRefused(Reason.NOT_A_QUERY, "could not expand sql statement");
            }
            if (!statement.tail().isEmpty()) {
              throw new LiveRefused(Reason.NOT_A_QUERY, "Multiple statements provided");
            }
            return filling.apply(statement);
          } catch (SqliteException failure) {
            String refusal = failure.isDenied() ? "unsupported statement" : session.refusal();
            throw refusal == null ? failure : new LiveRefused(Reason.NOT_A_QUERY, refusal);
          }
        });
  }

  /// Follows a query by its id; null if there is none.
  public @Nullable Subscription follow(UUID id, Start start) {
    Session now = session;
    LiveQuery query = now.registry.find(id);
    return query == null ? null : follow(now, query, start);
  }

  private static @Nullable Subscription follow(Session now, LiveQuery query, Start start) {
    var stream = new QueryStream(query, now.readers, start);
    return now.registry.follow(query, stream)
        ? new Subscription(query.id(), query.hash(), stream)
        : null;
  }

  /// Follows what is written to a replicated table.
  ///
  /// @throws LiveRefused if there is none of that name
  public Subscription updates(String table) {
    try {
      return session.live.call(engine -> engine.follow(table));
    } catch (BlockingReply.Ended _) {
      throw unavailable();
    }
  }

  /// What is followed, in the order of the texts.
  public List<LiveInfo> list() {
    return session.registry.all().stream()
        .map(LiveQuery::info)
        .sorted(Comparator.comparing(LiveInfo::sql))
        .toList();
  }

  /// Null if there is no such query.
  public @Nullable LiveInfo info(UUID id) {
    LiveQuery query = session.registry.find(id);
    return query == null ? null : query.info();
  }

  /// By the hash of its text; null if there is no such query.
  public @Nullable LiveInfo info(String hash) {
    return session.registry.all().stream()
        .filter(query -> query.hash().equals(hash))
        .map(LiveQuery::info)
        .findFirst()
        .orElse(null);
  }

  /// Returns when all is told that was committed before. Queries that pause are run at once for
  /// it; for tests, and for whoever stops writing and wants to see the end.
  public void awaitTold() {
    var told = new BlockingReply<Boolean>();
    LiveThread live = session.live;
    live.submit(engine -> engine.whenTold(() -> told.complete(true)));
    told.get(live::isEnded);
  }

  /// Ends all streams and keeps the results for the next time.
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

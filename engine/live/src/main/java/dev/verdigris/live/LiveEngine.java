package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RowValues;
import dev.verdigris.live.plan.KeyRange;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ChangeSource;
import dev.verdigris.store.Feed;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.WriteSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Keeps the results of all live queries. The live thread's, which calls [#step] whenever something
/// may have happened.
///
/// Between two steps it holds a snapshot of the state that was told last. A step takes the newest
/// one, asks both what the rows touched in between have changed, writes that to the results, and
/// tells it once that is durable.
final class LiveEngine implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LiveEngine.class.getName());

  /// Between two looks at what grows old.
  static final long UPKEEP_NANOS = 1_000_000_000;

  /// Between two attempts to have the writer's attention, if too many wait for it.
  private static final long BUSY_PAUSE_NANOS = 5_000_000;

  /// How long queries wait for a thread, while all are at long ones, until there is another.
  static final long HELP_NANOS = 50_000_000;

  /// Pieces of results that are read in one step, which takes some tenths of a second then. After
  /// a transaction that changes more, the queries that are left are run as wholes beside it, so
  /// that nobody else waits for them.
  static final int PIECES_AT_ONCE = 10_000;

  /// What the rows in these pieces may take of memory, of which there are some copies until all
  /// is told. Beyond it queries are run as wholes too.
  private static final long BYTES_AT_ONCE = Runtime.getRuntime().maxMemory() / 32;

  /// A query that is run as a whole pauses for so many times as long as it took.
  static final int PAUSE_PER_RUN = 4;

  /// The longest pause.
  static final long PAUSE_NANOS_MAX = 10_000_000_000L;

  /// Of each snapshot. SQLite forgets all of it when a newer state is taken, which takes the
  /// longer the more it may hold.
  private static final int CACHE_KIB = 4 * 1024;

  private final ChangeSource store;
  private final LiveConfig config;
  private final LiveThread live;
  private final Registry registry;
  private final WorkerPool<Runner> runners;
  private final Results results;
  private final WorkerPool<ResultLog> log;
  private final List<Runnable> afterCommit = new ArrayList<>();
  private final Shapes shapes = new Shapes();
  private final ChangePublisher teller;

  /// What was touched since queries that go by keys began to be run.
  private final Map<LiveQuery, TouchedRows> running = new LinkedHashMap<>();

  private final List<Joining> joining = new ArrayList<>();
  private final PriorityQueue<LiveQuery> due =
      new PriorityQueue<>(Comparator.comparingLong(LiveQuery::dueNanos));
  private final Map<String, TableUpdates> updates = new HashMap<>();
  private final ArrayDeque<LiveQuery> forgetting = new ArrayDeque<>();
  private final List<Waiter> waiters = new ArrayList<>();
  private final JsonBytes json = new JsonBytes();
  private Snapshot before;
  private Snapshot after;
  private @Nullable Feed feed;
  private List<WriteSet> unsettled = List.of();
  private long told;
  private long upkeepNanos;
  private long forgotNanos;
  private long helpedNanos = System.nanoTime();
  private boolean cleaning = true;
  private int piecesLeft;
  private IncrementalEvaluator.Room room = new IncrementalEvaluator.Room(BYTES_AT_ONCE);

  /// Whether somebody has seen another schema than the snapshot has. Not every change of the
  /// schema touches a row.
  private boolean outdated;

  /// A query whose whole result is known, as of a snapshot that is still held.
  private record Joining(LiveQuery query, Snapshot snapshot) {}

  /// Somebody who waits until all is told that was written before.
  private static final class Waiter {
    private final long number;
    private final Runnable done;
    private @Nullable Set<LiveQuery> pending;

    private Waiter(long number, Runnable done) {
      this.number = number;
      this.done = done;
    }
  }

  LiveEngine(
      ChangeSource store,
      LiveConfig config,
      LiveThread live,
      Registry registry,
      WorkerPool<Runner> runners) {
    this.store = store;
    this.config = config;
    this.live = live;
    this.registry = registry;
    this.runners = runners;
    this.before = snapshot(store);
    this.after = snapshot(store);
    this.results = new Results(config.directory());
    this.teller = new ChangePublisher(results, afterCommit::add);
    this.log = new WorkerPool<>("live-log", 1, () -> new ResultLog(config.directory()));
    this.upkeepNanos = now();
    this.forgotNanos = upkeepNanos;
    for (Results.Found found : results.load()) {
      var query = new LiveQuery(found, registry.untaken());
      query.idleSince(now());
      registry.add(query);
      start(query);
    }
  }

  private static Snapshot snapshot(ChangeSource store) {
    Connection connection = store.openReader();
    connection.exec("PRAGMA cache_size = -" + CACHE_KIB);
    return new Snapshot(connection, Snapshot.STATEMENTS_MAX);
  }

  private long now() {
    return config.nanoClock().getAsLong();
  }

  /// Has something done when all that this step writes is durable.
  void afterCommit(Runnable action) {
    afterCommit.add(action);
  }

  /// Does what there is to do.
  ///
  /// @return for how many nanoseconds there will be nothing but what wakes the thread
  long step() {
    Feed source = feed;
    if (source != null && (source.finished() > told || !joining.isEmpty() || outdated)) {
      round(source);
    }
    long now = now();
    boolean upkeep = now - upkeepNanos >= UPKEEP_NANOS;
    if (upkeep) {
      keepUp(now);
      upkeepNanos = now;
    }
    boolean cleaned = !cleanUp();
    results.commit();
    if (results.isLogLong()) {
      log.submit(
          copier -> {
            copier.copy();
            live.submit(engine -> engine.results.restartLog());
          });
    }
    settleWaiters();
    List<Runnable> actions = List.copyOf(afterCommit);
    afterCommit.clear();
    actions.forEach(Runnable::run);
    long wait = Math.min(runDue(now), UPKEEP_NANOS);
    if (runners.areBehind()) {
      helpOut();
      wait = Math.min(wait, HELP_NANOS);
    }
    return cleaned ? wait : 0;
  }

  /// Removes a little of what is not needed any more, so that nobody waits for it.
  ///
  /// @return whether there is more
  private boolean cleanUp() {
    LiveQuery oldest = forgetting.peek();
    if (oldest != null && (!registry.has(oldest) || !results.forget(oldest))) {
      forgetting.remove();
    }
    cleaning = cleaning && results.clean();
    return cleaning || !forgetting.isEmpty();
  }

  private void helpOut() {
    long now = System.nanoTime();
    if (now - helpedNanos >= HELP_NANOS) {
      helpedNanos = now;
      runners.helpOut(LiveQueries.RUNNERS_MAX);
    }
  }

  // Queries come in.

  /// Has a query compiled and run, for the first time or anew.
  void start(LiveQuery query) {
    query.running(true);
    runners.submit(runner -> runner.start(query));
  }

  /// Takes in a query that was compiled, before it is run.
  Admission admit(LiveQuery query, Compiler.Compiled compiled) {
    if (!registry.has(query)) {
      return new Admission.Ended();
    }
    listen();
    if (compiled.schemaVersion() != before.schemaVersion()) {
      outdated = true;
      return new Admission.Outdated();
    }
    if (query.number() == 0) {
      query.admit(results.create(query.id(), query.sql(), compiled.columns()), compiled.columns());
    } else if (!Arrays.equals(query.columns(), compiled.columns())) {
      end(
          query,
          "the schema has changed, and with it the columns of the result: subscribe" + " again");
      return new Admission.Ended();
    }
    QueryTemplate left = query.shape();
    if (left != null) {
      left.remove(query);
    }
    QueryTemplate shape = shapes.of(compiled.plan());
    query.plan(shape, compiled.routes());
    Admission.Run run = beginRun(query);
    if (compiled.plan() instanceof Plan.Whole) {
      shape.add(query);
    }
    if (left != null) {
      forgetIfEmpty(left);
    }
    query.accepted().complete(true);
    return run;
  }

  private void listen() {
    while (feed == null) {
      try {
        feed = store.listen(live, _ -> before.begin());
        told = 0;
        unsettled = List.of();
      } catch (StoreException busy) {
        if (!busy.isRetryable() || live.isClosing()) {
          throw busy;
        }
        LockSupport.parkNanos(this, BUSY_PAUSE_NANOS); // nobody is followed yet
      }
    }
  }

  private Admission.Run beginRun(LiveQuery query) {
    query.running(true);
    query.stale(false);
    if (plan(query) instanceof Plan.Keyed) {
      running.put(query, new TouchedRows());
    }
    return new Admission.Run(query, query.nextRun(), plan(query).all(), query.routes());
  }

  private boolean counts(Admission.Run run) {
    return run.query().run() == run.number() && registry.has(run.query());
  }

  /// Takes in a part of what a run has found.
  boolean takeIn(Admission.Run run, List<Difference> differences) {
    if (counts(run)) {
      tell(run.query(), differences);
    }
    return true;
  }

  private static Plan plan(LiveQuery query) {
    return Objects.requireNonNull(query.shape()).plan();
  }

  /// Ends a run that has handed over all else.
  ///
  /// @param snapshot the one it saw, held until the caller is answered
  boolean finishRun(Admission.Run run, List<Difference> rest, Snapshot snapshot, long nanos) {
    LiveQuery query = run.query();
    if (counts(run)) {
      tell(query, rest);
      query.spend(nanos);
      boolean awaited = !query.isOpen() && plan(query) instanceof Plan.Keyed;
      query.pause(awaited ? 0 : Math.min(nanos * PAUSE_PER_RUN, PAUSE_NANOS_MAX), now());
      if (plan(query) instanceof Plan.Keyed) {
        joining.add(new Joining(query, snapshot));
      } else {
        complete(query);
      }
    }
    return true;
  }

  private void complete(LiveQuery query) {
    query.running(false);
    if (!query.isOpen()) {
      query.open();
      results.complete(query.number());
      afterCommit(() -> query.channel().open(query.lastChange()));
    }
    if (query.isStale()) {
      due.add(query);
    }
  }

  /// Refuses a query that cannot be followed.
  void refuse(LiveQuery query, RuntimeException why) {
    end(query, String.valueOf(why.getMessage()));
    query.accepted().fail(why);
  }

  /// Ends a query because a run of it has failed.
  void fail(Admission.Run run, String message) {
    if (counts(run)) {
      end(run.query(), message);
    }
  }

  private void end(LiveQuery query, String message) {
    leave(query);
    afterCommit(() -> query.channel().end(Lines.error(message)));
  }

  private void leave(LiveQuery query) {
    registry.remove(query);
    running.remove(query);
    due.remove(query);
    joining.removeIf(one -> one.query() == query);
    waiters.forEach(
        waiter -> {
          if (waiter.pending != null) {
            waiter.pending.remove(query);
          }
        });
    QueryTemplate shape = query.shape();
    if (shape != null) {
      shape.remove(query);
      forgetIfEmpty(shape);
    }
    if (query.number() != 0) {
      results.drop(query.number());
      cleaning = true;
    }
  }

  private void forgetIfEmpty(QueryTemplate shape) {
    boolean used =
        shape.size() > 0 || running.keySet().stream().anyMatch(query -> query.shape() == shape);
    if (!used) {
      shapes.remove(shape);
    }
  }

  /// Has a new stream follow a table.
  ///
  /// @throws LiveRefused if there is no such table
  Subscription follow(String table) {
    listen();
    TableUpdates followed = updates.get(table);
    if (followed == null) {
      List<String> keys = before.keysOf(table);
      if (keys.isEmpty()) {
        throw new LiveRefused(
            LiveRefused.Reason.NOT_REPLICATED, "table not found in schema: " + table);
      }
      followed = new TableUpdates(UUID.randomUUID(), table, keys, registry.untaken());
      updates.put(table, followed);
    }
    var stream = new TableStream(followed.channel());
    followed.channel().add(stream);
    return new Subscription(followed.id(), null, stream);
  }

  // Changes.

  private void round(Feed source) {
    long finished = source.finished();
    after.begin();
    outdated = false;
    var touches = new ArrayList<WriteSet>(unsettled);
    touches.addAll(source.take());
    unsettled = touches.stream().filter(one -> one.number() > finished).toList();
    if (after.schemaVersion() != before.schemaVersion()) {
      startAll();
      updates.values().removeIf(this::endIfKeyChanged);
    }
    var touched = new TouchedRows();
    touches.forEach(touched::add);
    running.values().forEach(meanwhile -> meanwhile.add(touched));
    piecesLeft = PIECES_AT_ONCE;
    room = new IncrementalEvaluator.Room(BYTES_AT_ONCE);
    for (QueryTemplate shape : concerned(touched)) {
      look(shape, touched);
    }
    if (!updates.isEmpty()) {
      var known = new TouchedRows();
      touches.stream()
          .filter(one -> one.number() <= finished && !one.isUndone())
          .forEach(known::add);
      updates.values().removeIf(table -> !tell(table, known));
    }
    for (Joining one : List.copyOf(joining)) {
      // At the end runs are stopped in the middle; the next start begins them anew.
      if (!live.isClosing()) {
        join(one);
      }
    }
    joining.clear();
    before.end();
    Snapshot free = before;
    before = after;
    after = free;
    told = finished;
  }

  /// The schema has changed: a table may be gone, or its rows have longer or shorter keys.
  private boolean endIfKeyChanged(TableUpdates table) {
    boolean changed = !table.keys().equals(after.keysOf(table.table()));
    if (changed) {
      afterCommit(
          () ->
              table
                  .channel()
                  .end(
                      Lines.error(
                          "the schema has changed, and with it"
                              + " the key of the table: read the table again")));
    }
    return changed;
  }

  /// @return false if the table's streams have ended
  private boolean tell(TableUpdates table, TouchedRows touched) {
    if (touched.whole().contains(table.table())) {
      afterCommit(
          () ->
              table
                  .channel()
                  .end(
                      Lines.error(
                          "more rows were written at once than"
                              + " are told one by one: read the table again")));
      return false;
    }
    byte[] lines = table.lines(after, touched.keys(table.table()), json);
    if (lines != null) {
      afterCommit(() -> table.tell(lines));
    }
    return true;
  }

  private Set<QueryTemplate> concerned(TouchedRows touched) {
    var concerned = new LinkedHashSet<QueryTemplate>();
    for (String table : touched.tables()) {
      concerned.addAll(shapes.reading(table, KeyRange.around(touched.keys(table))));
    }
    for (String table : touched.whole()) {
      for (QueryTemplate shape : shapes.reading(table, KeyRange.ALL)) {
        concerned.remove(shape);
        shape.all().forEach(this::runAgain);
      }
    }
    return concerned;
  }

  /// Finds what has changed for the queries of one shape.
  private void look(QueryTemplate shape, TouchedRows touched) {
    long started = System.nanoTime();
    try {
      var search =
          new IncrementalEvaluator(
              shape.plan(), before, after, routes -> !shape.with(routes).isEmpty());
      touched.tables().forEach(table -> search.touched(table, touched.keys(table)));
      search
          .concerned()
          .forEach(
              (routes, pieces) -> {
                List<LiveQuery> queries = shape.with(routes);
                piecesLeft -= pieces.size();
                if (shape.plan() instanceof Plan.Whole || piecesLeft < 0) {
                  queries.forEach(this::runAgain);
                } else {
                  differ(search, pieces, queries);
                }
              });
    } catch (SqliteException failure) {
      requireSound(failure);
      shape.all().forEach(this::runAgain); // those whose fault it is will fail
    }
    shape.spend(System.nanoTime() - started);
  }

  private void differ(
      IncrementalEvaluator search,
      List<IncrementalEvaluator.Piece> pieces,
      List<LiveQuery> queries) {
    try {
      List<Difference> differences = search.differences(pieces, room);
      queries.forEach(query -> tell(query, differences));
    } catch (IncrementalEvaluator.TooMuch _) {
      queries.forEach(this::runAgain);
    } catch (SqliteException | RowValues.Unsendable failure) {
      requireSound(failure);
      queries.forEach(query -> end(query, String.valueOf(failure.getMessage())));
    }
  }

  private static void requireSound(RuntimeException failure) {
    if (failure instanceof SqliteException inSql && inSql.isFatal()) {
      throw failure;
    }
  }

  /// Has a query run as a whole, now or when its pause is over.
  private void runAgain(LiveQuery query) {
    if (!query.isStale()) {
      query.stale(true);
      if (plan(query) instanceof Plan.Keyed) {
        // What comes after something that was left out would not fit what is kept.
        Objects.requireNonNull(query.shape()).remove(query);
      }
      if (!query.isRunning()) {
        due.add(query);
      }
    }
  }

  /// Brings a result from the snapshot it was made of to the newest one. From then on the query
  /// goes by keys with the others of its shape.
  private void join(Joining one) {
    LiveQuery query = one.query();
    TouchedRows meanwhile = Objects.requireNonNull(running.remove(query));
    QueryTemplate shape = Objects.requireNonNull(query.shape());
    var tables = shape.plan().touched().keySet();
    if (query.isStale() || meanwhile.whole().stream().anyMatch(tables::contains)) {
      runOnceMore(query);
      return;
    }
    var search =
        new IncrementalEvaluator(shape.plan(), one.snapshot(), after, query.routes()::equals);
    var differences = new ArrayList<Difference>();
    try {
      meanwhile.tables().forEach(table -> search.touched(table, meanwhile.keys(table)));
      search
          .concerned()
          .values()
          .forEach(pieces -> differences.addAll(search.differences(pieces, room)));
    } catch (IncrementalEvaluator.TooMuch _) {
      runOnceMore(query);
      return;
    } catch (SqliteException | RowValues.Unsendable failure) {
      if (!live.isClosing()) {
        requireSound(failure);
        end(query, String.valueOf(failure.getMessage()));
      }
      return;
    }
    tell(query, differences);
    if (!query.isStale()) {
      shape.add(query);
    }
    complete(query);
  }

  /// Too much has happened since the run that has just ended.
  private void runOnceMore(LiveQuery query) {
    query.running(false);
    query.stale(true);
    due.add(query);
  }

  /// The schema has changed: all plans are void.
  private void startAll() {
    shapes.clear();
    running.clear();
    joining.clear();
    due.clear();
    for (LiveQuery query : registry.all()) {
      if (query.shape() != null) {
        query.plan(null, List.of());
        query.nextRun();
        start(query);
      }
    }
  }

  private void tell(LiveQuery query, List<Difference> differences) {
    if (!teller.tell(query, differences)) {
      LOG.log(System.Logger.Level.WARNING, "live.result-lost query={0}", query.id());
      runAgain(query);
    }
  }

  // What comes with time.

  /// Has those run that are due.
  ///
  /// @return how long until the next one
  private long runDue(long now) {
    LiveQuery next = due.peek();
    while (next != null && (next.dueNanos() - now <= 0 || !waiters.isEmpty())) {
      due.remove();
      LiveQuery query = next;
      if (plan(query) instanceof Plan.Keyed) {
        start(query);
      } else {
        Admission.Run run = beginRun(query);
        runners.submit(runner -> runner.run(run));
      }
      next = due.peek();
    }
    return next == null ? Long.MAX_VALUE : Math.max(next.dueNanos() - now, 1);
  }

  private void keepUp(long now) {
    updates.values().removeIf(table -> table.channel().followers() == 0);
    updates.values().forEach(table -> table.channel().count());
    boolean forget = now - forgotNanos >= config.logKept().toNanos();
    forgotNanos = forget ? now : forgotNanos;
    for (LiveQuery query : registry.all()) {
      QueryTemplate shape = query.shape();
      if (shape != null && !query.isRunning()) {
        query.spend(shape.share());
      }
      query.measure(now - upkeepNanos);
      query.channel().count();
      if (query.ageChanges(forget)) {
        forgetting.add(query);
      }
      if (query.channel().followers() > 0) {
        query.idleSince(now);
      } else if (now - query.idleSinceNanos() >= config.idle().toNanos()
          && registry.removeIdle(query)) {
        leave(query);
        afterCommit(() -> query.channel().end(null));
      }
    }
    shapes.all().forEach(QueryTemplate::settle);
    if (feed != null && updates.isEmpty() && registry.size() == 0) {
      feed.stop(); // writers have nothing to note any more
      feed = null;
      before.end();
    }
  }

  /// Calls `done` once all is told that was written before this.
  void whenTold(Runnable done) {
    waiters.add(new Waiter(feed == null ? 0 : feed.lastOffered(), done));
  }

  private void settleWaiters() {
    for (Waiter waiter : List.copyOf(waiters)) {
      if (feed == null || told >= waiter.number) {
        if (waiter.pending == null) {
          waiter.pending = new LinkedHashSet<>(registry.all());
        }
        waiter.pending.removeIf(query -> !query.isRunning() && !query.isStale());
        if (waiter.pending.isEmpty()) {
          waiters.remove(waiter);
          afterCommit(waiter.done);
        }
      }
    }
  }

  // Snapshots and the end.

  void letGo() {
    before.end();
  }

  void holdAgain() {
    if (feed != null) {
      before.begin();
    }
  }

  @Override
  public void close() {
    if (feed != null) {
      feed.stop();
    }
    updates.values().forEach(table -> table.channel().end(null));
    log.close();
    results.close();
    before.close();
    after.close();
  }
}

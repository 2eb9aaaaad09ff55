package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.live.plan.RowQuery;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.sqlite.RowValues;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ChangeSource;
import dev.verdigris.store.ReaderActivity;
import dev.verdigris.store.StatementInfo;
import dev.verdigris.store.TrackedStatement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Fully evaluates queries on its own thread and snapshot, both for the initial result and whenever
/// changes cannot be computed incrementally.
final class QueryRunner implements WorkerPool.Resources {
  /// Differences are passed to the engine in batches of this size. A larger change is published in
  /// several steps.
  static final int BATCH_BYTES = 256 << 10;

  /// The batch size for an initial result. It is smaller because only one client waits for that
  /// result, while each batch delays all other subscribers by a few milliseconds.
  static final int INITIAL_BATCH_BYTES = 32 << 10;

  /// The time limit of a run, during which it holds an old snapshot.
  static final Duration RUN_TIMEOUT = Duration.ofMinutes(5);

  /// The memory limit for buffering new and changed rows until the end of the run, when inserts can
  /// be distinguished from updates. Above it, an update is published as an insert and a delete. The
  /// limit is lower on a small heap.
  static final int CHANGED_BYTES_MAX =
      (int) Math.min(64 << 20, MemoryPlan.PROCESS.heapBytes() / 32);

  /// How long a first run continues without subscribers, for example while one reconnects.
  private static final long ABANDONED_NANOS_MAX = 1_000_000_000;

  /// The approximate overhead of a difference, excluding its cells.
  private static final int DIFFERENCE_BYTES = 64;

  private final LiveThread live;
  private final ChangeSource store;
  private final ReaderActivity activity;
  private final Snapshot snapshot;
  private final QueryCompiler compiler;
  private final ResultReader stored;
  private final RunMemory memory;
  private long startedNanos = System.nanoTime();
  private @Nullable LiveQuery running;
  private @Nullable TrackedStatement tracked;
  private long checkedNanos;
  private boolean wasAbandoned;
  private boolean isAbandoned;

  /// Must be called on the runner's thread.
  QueryRunner(LiveThread live, ChangeSource store, ResultReader stored, RunMemory memory) {
    this.live = live;
    this.store = store;
    this.activity = store.addReader(Thread.currentThread().getName());
    this.snapshot = new Snapshot(store.openReader(), Snapshot.FULL_STATEMENTS_MAX);
    this.compiler = new QueryCompiler(snapshot);
    this.stored = stored;
    this.memory = memory;
    snapshot
        .connection()
        .stopWhen(() ->
            live.isClosing()
                || activity.isInterrupted()
                || snapshot.isStopped()
                || tracked != null && tracked.isStopped()
                || checkAbandoned()
                || System.nanoTime() - startedNanos > RUN_TIMEOUT.toNanos());
  }

  /// Returns true once two consecutive checks have found no subscriber for a first run.
  private boolean checkAbandoned() {
    long now = System.nanoTime();
    if (running != null && now - checkedNanos >= ABANDONED_NANOS_MAX) {
      boolean hasNoSubscriber = running.isAbandoned();
      isAbandoned |= wasAbandoned && hasNoSubscriber;
      wasAbandoned = hasNoSubscriber;
      checkedNanos = now;
    }
    return isAbandoned;
  }

  /// Compiles a query, asks the engine to admit it, and evaluates it.
  void start(LiveQuery query) {
    startedNanos = System.nanoTime();
    try {
      Admission admission = new Admission.Outdated();
      while (admission instanceof Admission.Outdated) {
        QueryCompiler.Compiled compiled = compiler.compile(query.sql());
        Function<LiveEngine, Admission> admit = engine -> engine.queries().admit(query, compiled);
        // The run reads the stored result, which must be committed unless the query is new.
        admission = query.number() == 0 ? live.request(admit).get(live::isEnded) : live.call(admit);
      }
      if (admission instanceof Admission.Run run) {
        run(run);
      }
    } catch (SqliteException | SubscriptionRejectedException rejection) {
      if (!live.isClosing()) {
        live.submit(engine -> engine.queries().reject(query, rejection));
      }
    } catch (BlockingReply.StoppedException _) {
      // The engine has stopped, so the result cannot be reported.
    } catch (RuntimeException bug) {
      live.submit(engine -> engine.queries().reject(query, bug));
      throw bug;
    }
  }

  /// Evaluates a query and passes the differences from its stored result to the engine. Any failure
  /// ends the query.
  void run(Admission.Run run) {
    try (RunMemory.Reservation _ = memory.reserve(run.query().rows())) {
      evaluate(run);
    } catch (RunMemory.ResultTooLargeException failure) {
      live.submit(engine -> engine.queries().fail(run, String.valueOf(failure.getMessage())));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // The node is shutting down.
    }
  }

  private void evaluate(Admission.Run run) {
    startedNanos = System.nanoTime();
    activity.begin();
    activity.recordSql(run.query().sql());
    TrackedStatement statement = store.statements().begin(run.query().origin(), run.query().sql());
    statement.attach(snapshot.connection(), StatementInfo.State.READING);
    tracked = statement;
    running = run.query();
    checkedNanos = startedNanos;
    wasAbandoned = run.query().isAbandoned();
    try {
      snapshot.begin();
      compare(run);
    } catch (SqliteException | RowValues.UnsendableRowException failure) {
      if (!live.isClosing()) {
        String message = failureMessage(failure);
        live.submit(engine -> engine.queries().fail(run, message));
      }
    } catch (BlockingReply.StoppedException _) {
      // The engine has stopped, so the result cannot be reported.
    } catch (RuntimeException bug) {
      live.submit(engine -> engine.queries().fail(run, "internal error"));
      throw bug;
    } finally {
      stopTracking();
      snapshot.end();
      activity.end();
    }
  }

  private void stopTracking() {
    if (tracked != null) {
      tracked.detach();
      tracked.close();
    }
    tracked = null;
    running = null;
    isAbandoned = false;
  }

  private String failureMessage(RuntimeException failure) {
    String stopReason = tracked == null ? null : tracked.stopReason();
    if (stopReason != null) {
      return stopReason;
    }
    if (isAbandoned) {
      return "all subscribers disconnected before the result was complete: subscribe again";
    }
    if (activity.isInterrupted()) {
      return "the query took so long that the write-ahead log grew too large";
    }
    boolean timedOut =
        failure instanceof SqliteException sqliteFailure
            && sqliteFailure.isInterrupted()
            && sqliteFailure.message().equals("interrupted"); // or it has a reason of its own
    return timedOut
        ? "the query took more than " + RUN_TIMEOUT.toSeconds() + " seconds"
        : String.valueOf(failure.getMessage());
  }

  private void compare(Admission.Run run) {
    RowQuery all = run.all();
    var comparator = new ResultComparator();
    if (run.query().rows() > 0) {
      stored.forEach(run.query().number(), comparator::addStored);
    }
    var json = new JsonBytes();
    var batch = new Batch(run, comparator.isEmpty() ? INITIAL_BATCH_BYTES : BATCH_BYTES);
    var changed = new ArrayList<ResultRow>();
    long changedBytes = 0;
    Statement rows = snapshot.query(all.sql(), run.routingValues());
    try {
      for (long position = 0; rows.step(); position++) {
        ResultRow row = ResultRow.read(all, rows, json, position);
        if (!comparator.isEmpty() && comparator.matchUnchanged(row.key(), row.cells())) {
          continue;
        }
        if (comparator.isEmpty() || all.identityColumns() == 0) {
          batch.add(difference(comparator, row)); // At most its sort key has changed.
        } else if (changedBytes < CHANGED_BYTES_MAX) {
          changed.add(row);
          changedBytes += DIFFERENCE_BYTES + row.cells().length;
        } else {
          batch.add(Difference.inserted(row.key(), row.cells()));
        }
      }
    } finally {
      rows.reset();
    }
    changed.forEach(row -> batch.add(difference(comparator, row)));
    comparator.forEachUnmatched((row, key) -> batch.add(Difference.deleted(row, key)));
    List<Difference> rest = batch.drain();
    long spent = System.nanoTime() - startedNanos;
    stopTracking(); // The live thread uses the snapshot from here on.
    live.call(engine -> engine.queries().finishRun(run, rest, snapshot, spent));
  }

  private static Difference difference(ResultComparator comparator, ResultRow row) {
    long storedRow = comparator.matchByKey(row.key());
    return storedRow == 0
        ? Difference.inserted(row.key(), row.cells())
        : Difference.updated(storedRow, row.key(), row.cells());
  }

  /// Differences that have not been passed to the engine yet. The engine stores one batch while the
  /// runner fills the next.
  private final class Batch {
    private final Admission.Run run;
    private final int bytesMax;
    private List<Difference> differences = new ArrayList<>();
    private long bytes;
    private @Nullable BlockingReply<Boolean> previous;

    private Batch(Admission.Run run, int bytesMax) {
      this.run = run;
      this.bytesMax = bytesMax;
    }

    void add(Difference difference) {
      differences.add(difference);
      byte[] cells = difference.after();
      bytes += DIFFERENCE_BYTES + (cells == null ? 0 : cells.length);
      if (bytes >= bytesMax) {
        List<Difference> full = drain();
        if (previous != null) {
          previous.get(live::isEnded);
        }
        previous = live.request(engine -> engine.queries().applyBatch(run, full));
      }
    }

    List<Difference> drain() {
      List<Difference> drained = differences;
      differences = new ArrayList<>();
      bytes = 0;
      return drained;
    }
  }

  @Override
  public void close() {
    stored.close();
    snapshot.close();
    store.removeReader(activity);
  }
}

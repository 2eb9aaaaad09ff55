package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.json.RowValues;
import dev.verdigris.live.plan.Rows;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.ChangeSource;
import dev.verdigris.store.ReaderActivity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs whole queries, on a thread and a snapshot of its own: for the first time, and whenever that
/// is the way to find out what has changed.
final class Runner implements WorkerPool.Tools {
  /// Differences are handed over when they take so much memory. A result that changes by more
  /// than that at once is told in several steps.
  static final int BYTES_AT_ONCE = 256 << 10;

  /// The same of a first result, which nobody waits for but its own client: each step holds all
  /// others up for a few milliseconds.
  static final int FIRST_BYTES_AT_ONCE = 32 << 10;

  /// How long a query may run, which it does on an old snapshot.
  static final Duration RUN_MAX = Duration.ofMinutes(5);

  /// Memory for rows that are new or changed, until all are known and can be told apart. Beyond
  /// it a changed row is told as a new one, and the old one as deleted. Less where the heap is
  /// small.
  static final int CHANGED_BYTES_MAX =
      (int) Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32);

  /// What a difference takes beside its cells, about.
  private static final int DIFFERENCE_BYTES = 64;

  private final LiveThread live;
  private final ChangeSource store;
  private final ReaderActivity activity;
  private final Snapshot snapshot;
  private final Compiler compiler;
  private final StoredResults stored;
  private final RunMemory memory;
  private long startedNanos = System.nanoTime();

  /// To be called on its thread.
  Runner(LiveThread live, ChangeSource store, StoredResults stored, RunMemory memory) {
    this.live = live;
    this.store = store;
    this.activity = store.addReader(Thread.currentThread().getName());
    this.snapshot = new Snapshot(store.openReader(), Snapshot.WHOLE_STATEMENTS_MAX);
    this.compiler = new Compiler(snapshot);
    this.stored = stored;
    this.memory = memory;
    snapshot
        .connection()
        .stopWhen(
            () ->
                live.isClosing()
                    || activity.isInterrupted()
                    || System.nanoTime() - startedNanos > RUN_MAX.toNanos());
  }

  /// Compiles a query, has it admitted and runs it.
  void start(LiveQuery query) {
    startedNanos = System.nanoTime();
    try {
      Admission admission = new Admission.Outdated();
      while (admission instanceof Admission.Outdated) {
        Compiler.Compiled compiled = compiler.compile(query.sql());
        admission = live.call(engine -> engine.admit(query, compiled));
      }
      if (admission instanceof Admission.Run run) {
        run(run);
      }
    } catch (SqliteException | LiveRefused refusal) {
      if (!live.isClosing()) {
        live.submit(engine -> engine.refuse(query, refusal));
      }
    } catch (BlockingReply.Ended _) {
      // there is nobody to tell
    } catch (RuntimeException bug) {
      live.submit(engine -> engine.refuse(query, bug));
      throw bug;
    }
  }

  /// Runs a query and hands over how its result differs from the one that is kept. Whatever goes
  /// wrong ends the query.
  void run(Admission.Run run) {
    try (RunMemory.Taken _ = memory.take(run.query().rows())) {
      runNow(run);
    } catch (RunMemory.TooLarge failure) {
      live.submit(engine -> engine.fail(run, String.valueOf(failure.getMessage())));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // closing: there is nobody to tell
    }
  }

  private void runNow(Admission.Run run) {
    startedNanos = System.nanoTime();
    activity.begin();
    activity.runs(run.query().sql());
    try {
      snapshot.begin();
      compare(run);
    } catch (SqliteException | RowValues.Unsendable failure) {
      if (!live.isClosing()) {
        String why = why(failure);
        live.submit(engine -> engine.fail(run, why));
      }
    } catch (BlockingReply.Ended _) {
      // there is nobody to tell
    } catch (RuntimeException bug) {
      live.submit(engine -> engine.fail(run, "internal error"));
      throw bug;
    } finally {
      snapshot.end();
      activity.end();
    }
  }

  private String why(RuntimeException failure) {
    if (activity.isInterrupted()) {
      return "the query took so long that the write-ahead log grew too large";
    }
    boolean late = failure instanceof SqliteException inSql && inSql.isInterrupted();
    return late
        ? "the query took more than " + RUN_MAX.toSeconds() + " seconds"
        : String.valueOf(failure.getMessage());
  }

  private void compare(Admission.Run run) {
    Rows all = run.all();
    var kept = new Comparison();
    stored.forEach(run.query().number(), kept::keep);
    var json = new JsonBytes();
    var batch = new Batch(run, kept.isEmpty() ? FIRST_BYTES_AT_ONCE : BYTES_AT_ONCE);
    var changed = new ArrayList<ResultRow>();
    long changedBytes = kept.isEmpty() || all.identityColumns() == 0 ? CHANGED_BYTES_MAX : 0;
    Statement rows = snapshot.ask(all.sql(), run.routes());
    try {
      while (rows.step()) {
        ResultRow row = ResultRow.read(all, rows, json);
        if (kept.isKept(row.key(), row.cells())) {
          continue;
        }
        if (changedBytes < CHANGED_BYTES_MAX) {
          changed.add(row);
          changedBytes += DIFFERENCE_BYTES + row.cells().length;
        } else {
          batch.add(Difference.inserted(row.key(), row.cells()));
        }
      }
    } finally {
      rows.reset();
    }
    for (ResultRow row : changed) {
      long was = kept.takeLeft(row.key());
      batch.add(
          was == 0
              ? Difference.inserted(row.key(), row.cells())
              : Difference.updated(was, row.key(), row.cells()));
    }
    kept.forEachLeft((row, key) -> batch.add(Difference.deleted(row, key)));
    List<Difference> rest = batch.take();
    long spent = System.nanoTime() - startedNanos;
    live.call(engine -> engine.finishRun(run, rest, snapshot, spent));
  }

  /// Differences that wait to be handed over.
  private final class Batch {
    private final Admission.Run run;
    private final int bytesMax;
    private List<Difference> differences = new ArrayList<>();
    private long bytes;

    private Batch(Admission.Run run, int bytesMax) {
      this.run = run;
      this.bytesMax = bytesMax;
    }

    void add(Difference difference) {
      differences.add(difference);
      byte[] cells = difference.after();
      bytes += DIFFERENCE_BYTES + (cells == null ? 0 : cells.length);
      if (bytes >= bytesMax) {
        List<Difference> full = take();
        live.call(engine -> engine.takeIn(run, full));
      }
    }

    List<Difference> take() {
      List<Difference> taken = differences;
      differences = new ArrayList<>();
      bytes = 0;
      return taken;
    }
  }

  @Override
  public void close() {
    stored.close();
    snapshot.close();
    store.removeReader(activity);
  }
}

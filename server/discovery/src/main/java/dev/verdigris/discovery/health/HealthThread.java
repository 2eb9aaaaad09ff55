package dev.verdigris.discovery.health;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.concurrent.Worker;
import dev.verdigris.time.Moment;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The thread `discovery-health`. It works in *steps*: each runs the queued tasks and then the
/// protocol inside one edit of the catalog, so readers see a result and its consequences together.
/// The methods are thread-safe, except where noted.
final class HealthThread implements AutoCloseable {
  private static final System.Logger LOG = Component.logger(HealthThread.class);

  /// A step ends after this many tasks, so that a flood of them cannot postpone its results.
  private static final int TASKS_PER_STEP_MAX = 1_024;

  private final MemoryCatalog catalog;
  private final Function<Moment, @Nullable Moment> poll;
  private final Worker worker = new Worker("discovery-health");
  private final Runnable wake = worker.coalescing(() -> step(TASKS_PER_STEP_MAX, () -> {}));
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final List<Runnable> afterStep = new ArrayList<>();
  private @Nullable CatalogEditor editor;
  private @Nullable Moment alarmAt;
  private @Nullable Future<?> alarm;

  /// @param poll ends each step, and returns when the next one is due, if ever
  HealthThread(MemoryCatalog catalog, Function<Moment, @Nullable Moment> poll) {
    this.catalog = catalog;
    this.poll = poll;
  }

  static Moment now() {
    return new Moment(System.nanoTime());
  }

  /// Queues a task. Each caller limits the number of its own.
  void execute(Runnable task) {
    tasks.add(task);
    wake.run();
  }

  /// Runs a task after those that are queued, and returns when the catalog shows its changes.
  void run(Runnable task) {
    worker.run(() -> step(tasks.size(), task));
  }

  /// Runs a task later. If this thread cancels it, it is certain not to run.
  Future<?> schedule(Duration delay, Runnable task) {
    return worker.schedule(delay, () -> step(0, task));
  }

  void repeat(Duration interval, Runnable task) {
    worker.repeat(interval, () -> step(0, task));
  }

  /// Returns the edit of the current step. Only for tasks.
  CatalogEditor editor() {
    return Objects.requireNonNull(editor);
  }

  /// Runs an action once the catalog shows the changes of the current step. Only for tasks.
  void afterStep(Runnable action) {
    afterStep.add(action);
  }

  private void step(int queuedMax, Runnable last) {
    catalog.edit(
        current -> {
          editor = current;
          runQueued(queuedMax);
          last.run();
          setAlarm(poll.apply(now()));
        });
    afterStep.forEach(Runnable::run);
    afterStep.clear();
    if (!tasks.isEmpty()) {
      wake.run();
    }
  }

  private void runQueued(int countMax) {
    for (int i = 0; i < countMax && !tasks.isEmpty(); i++) {
      try {
        tasks.remove().run();
      } catch (RuntimeException failure) {
        LOG.log(Level.ERROR, "a discovery task failed", failure);
      }
    }
  }

  private void setAlarm(@Nullable Moment at) {
    if (at == null || (alarmAt != null && !alarmAt.isAfter(at))) {
      return;
    }
    if (alarm != null) {
      alarm.cancel(false);
    }
    alarmAt = at;
    // Packets that arrived during a pause go first, because they may answer what is about to
    // expire.
    alarm =
        worker.schedule(
            at.since(now()),
            () -> {
              alarmAt = null;
              step(TASKS_PER_STEP_MAX, () -> {});
            });
  }

  @Override
  public void close() {
    worker.close(() -> {});
  }
}

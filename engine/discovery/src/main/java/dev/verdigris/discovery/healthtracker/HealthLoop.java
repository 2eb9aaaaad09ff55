package dev.verdigris.discovery.healthtracker;

import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.TaskQueue;
import dev.verdigris.discovery.environment.TaskQueue.Timer;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The task queue `discovery-health`. It works in *steps*: each runs the queued tasks and then the
/// protocol inside one edit of the catalog, so readers see a result and its consequences together.
/// The methods are thread-safe, except where noted.
final class HealthLoop implements AutoCloseable {
  /// A step ends after this many tasks, so that a flood of them cannot postpone its results.
  private static final int TASKS_PER_STEP_MAX = 1_024;

  private final Environment node;
  private final MemoryCatalog catalog;
  private final Function<Moment, @Nullable Moment> poll;
  private final TaskQueue worker;
  private final Runnable wake;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final List<Runnable> afterStep = new ArrayList<>();
  private @Nullable CatalogEditor editor;
  private @Nullable Moment alarmAt;
  private @Nullable Timer alarm;

  /// @param poll ends each step, and returns when the next one is due, if ever
  HealthLoop(Environment node, MemoryCatalog catalog, Function<Moment, @Nullable Moment> poll) {
    this.catalog = catalog;
    this.poll = poll;
    this.node = node;
    worker = node.newQueue("discovery-health");
    wake = worker.coalescing(() -> step(TASKS_PER_STEP_MAX, () -> {}));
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
  Timer schedule(Duration delay, Runnable task) {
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
    catalog.edit(current -> {
      editor = current;
      runQueued(queuedMax);
      last.run();
      setAlarm(poll.apply(node.now()));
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
        node.reportBug(failure);
      }
    }
  }

  private void setAlarm(@Nullable Moment at) {
    if (at == null || (alarmAt != null && !alarmAt.isAfter(at))) {
      return;
    }
    if (alarm != null) {
      alarm.cancel();
    }
    alarmAt = at;
    // Packets that arrived during a pause go first, because they may answer what is about to
    // expire.
    alarm =
        worker.schedule(
            at.since(node.now()),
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

package dev.verdigris.discovery.environment;

import dev.verdigris.discovery.environment.TaskQueue.Timer;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/// A task queue whose time passes only when a test says so.
public final class ManualQueue implements TaskQueue {
  private record Task(Moment at, long order, Runnable work) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparing(Task::at).thenComparing(Task::order));
  private Moment now = Moment.START;
  private long order;

  public Moment now() {
    return now;
  }

  public void advance(Duration time) {
    Moment end = now.plus(time);
    while (!tasks.isEmpty() && !tasks.peek().at.isAfter(end)) {
      Task next = tasks.remove();
      now = next.at;
      next.work.run();
    }
    now = end;
  }

  @Override
  public void execute(Runnable task) {
    schedule(Duration.ZERO, task);
  }

  @Override
  public Timer schedule(Duration delay, Runnable work) {
    var task = new Task(now.plus(delay), order++, work);
    tasks.add(task);
    return () -> tasks.remove(task);
  }

  @Override
  public void repeat(Duration interval, Runnable task) {
    schedule(
        interval,
        () -> {
          task.run();
          repeat(interval, task);
        });
  }

  @Override
  public void run(Runnable task) {
    task.run();
  }

  @Override
  public void close(Runnable last) {
    last.run();
    tasks.clear();
  }
}

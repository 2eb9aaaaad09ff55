package dev.verdigris.templates;

import java.time.Duration;
import java.util.List;

/// Keeps the files of several templates, with a thread for each: one that waits for its node or its
/// command does not hold up the others.
public final class LiveTemplates implements AutoCloseable {
  /// How long a template that waits for something may take to end.
  private static final Duration END = Duration.ofSeconds(5);

  private final List<Thread> threads;

  private LiveTemplates(List<Thread> threads) {
    this.threads = threads;
  }

  /// Begins at once.
  public static LiveTemplates start(List<LiveTemplate> templates) {
    return new LiveTemplates(
        templates.stream()
            .map(template -> Thread.ofPlatform().daemon().name("template").start(template::run))
            .toList());
  }

  /// Returns only when the thread is interrupted.
  public void await() throws InterruptedException {
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /// Files that are being written are written whole, or not at all.
  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    long end = System.nanoTime() + END.toNanos();
    boolean wasInterrupted = Thread.interrupted();
    for (Thread thread : threads) {
      try {
        thread.join(Duration.ofNanos(Math.max(1, end - System.nanoTime())));
      } catch (InterruptedException _) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

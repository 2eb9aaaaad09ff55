package dev.verdigris.templates;

import java.time.Duration;
import java.util.List;

/// Runs several live templates, each on its own thread, so that one waiting for its node or command
/// does not delay the others.
public final class LiveTemplates implements AutoCloseable {
  /// How long to wait for blocked templates to stop.
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final List<Thread> threads;

  private LiveTemplates(List<Thread> threads) {
    this.threads = threads;
  }

  /// Starts a thread for each template.
  public static LiveTemplates start(List<LiveTemplate> templates) {
    return new LiveTemplates(
        templates.stream()
            .map(template -> Thread.ofPlatform().daemon().name("template").start(template::run))
            .toList());
  }

  /// Blocks until the calling thread is interrupted.
  public void await() throws InterruptedException {
    for (Thread thread : threads) {
      thread.join();
    }
  }

  /// Stops all templates. A file that is being written is replaced completely or not at all.
  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
    boolean wasInterrupted = Thread.interrupted();
    for (Thread thread : threads) {
      try {
        thread.join(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
      } catch (InterruptedException _) {
        wasInterrupted = true;
      }
    }
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}

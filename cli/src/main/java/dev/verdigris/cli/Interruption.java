package dev.verdigris.cli;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Lets work that is interrupted with Ctrl-C, or by SIGTERM, end in order: the process waits for
/// it.
final class Interruption implements AutoCloseable {
  /// After this the process ends all the same.
  private static final long SECONDS_MAX = 30;

  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread hook = new Thread(this::awaitEnd, "interruption");
  private volatile boolean isAsked;

  private Interruption() {}

  /// To be closed when the work has ended.
  static Interruption heeded() {
    var interruption = new Interruption();
    Runtime.getRuntime().addShutdownHook(interruption.hook);
    return interruption;
  }

  private void awaitEnd() {
    isAsked = true;
    try {
      if (!ended.await(SECONDS_MAX, TimeUnit.SECONDS)) {
        System.err.println("verdigris: gave up waiting for the work to end");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Whether the work is to end.
  boolean isAsked() {
    return isAsked;
  }

  @Override
  public void close() {
    ended.countDown();
    if (!isAsked) {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException _) {
        // The process is ending this instant.
      }
    }
  }
}

package dev.verdigris.cli.support;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Delays process exit after Ctrl-C or SIGTERM until the current operation has stopped cleanly.
public final class Interruption implements AutoCloseable {
  /// After this many seconds, the process exits even if the operation is still running.
  private static final long SECONDS_MAX = 30;

  private final CountDownLatch ended = new CountDownLatch(1);
  private final Thread hook = new Thread(this::awaitEnd, "interruption");
  private volatile boolean isRequested;

  private Interruption() {}

  /// Installs the shutdown hook. Close the result when the operation has ended.
  public static Interruption install() {
    var interruption = new Interruption();
    Runtime.getRuntime().addShutdownHook(interruption.hook);
    return interruption;
  }

  private void awaitEnd() {
    isRequested = true;
    try {
      if (!ended.await(SECONDS_MAX, TimeUnit.SECONDS)) {
        System.err.println("verdigris: timed out waiting for the operation to stop");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns whether the operation should stop.
  public boolean isRequested() {
    return isRequested;
  }

  @Override
  public void close() {
    ended.countDown();
    if (!isRequested) {
      try {
        Runtime.getRuntime().removeShutdownHook(hook);
      } catch (IllegalStateException _) {
        // The process is already shutting down.
      }
    }
  }
}

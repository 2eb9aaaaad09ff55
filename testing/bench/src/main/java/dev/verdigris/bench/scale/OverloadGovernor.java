package dev.verdigris.bench.scale;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// Slows the clock further while many threads wait for a CPU (adaptive time dilation).
///
/// Without it, a burst of handshakes or another load on the machine would delay all nodes at once,
/// which does not happen to separate hosts, and they would declare healthy members down.
final class OverloadGovernor implements AutoCloseable {
  /// More runnable threads than this count as overload.
  private static final int RUNNABLE_MAX = 10 * Runtime.getRuntime().availableProcessors();

  /// Overload multiplies the dilation by this factor.
  private static final int SLOWDOWN = 4;

  /// In dilated time, and well below the failure detector's 200 ms.
  private static final Duration INTERVAL = Duration.ofMillis(40);

  private static final Path LOAD = Path.of("/proc/loadavg");

  private final FutureTask<Boolean> task;
  private volatile boolean isClosed;

  /// Starts a thread that runs until [#close].
  OverloadGovernor(ProcessClock clock, double dilation) {
    task =
        new FutureTask<>(
            () -> {
              while (!isClosed) {
                if (runnableThreads() > RUNNABLE_MAX) {
                  clock.slowDown(INTERVAL, SLOWDOWN * dilation);
                }
                Thread.sleep(INTERVAL);
              }
              return true;
            });
    Thread.ofPlatform().name("overload-governor").daemon().start(task);
  }

  /// Returns the number of threads on this machine that are running or waiting for a CPU.
  private static int runnableThreads() throws IOException {
    String load = Files.readString(LOAD); // such as "0.20 0.18 0.12 1/80 11206"
    int slash = load.indexOf('/');
    return Integer.parseInt(load, load.lastIndexOf(' ', slash) + 1, slash, 10);
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    try {
      task.get();
    } catch (ExecutionException failure) {
      throw new IOException("cannot read the load from " + LOAD, failure.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

package dev.verdigris.bench.discovery;

import java.io.IOException;
import java.time.Duration;

/// The result of keeping a fixed number of requests in progress from one thread.
record ClosedLoop(long requests, long nanos) {
  /// Sends or receives the request of one slot.
  interface Step {
    void run(int slot) throws IOException;
  }

  /// Replaces each answered request until `duration` is over, and then awaits the remaining ones.
  static ClosedLoop run(Duration duration, int slots, Step send, Step receive) throws IOException {
    long start = System.nanoTime();
    for (int slot = 0; slot < slots; slot++) {
      send.run(slot);
    }
    long requests = 0;
    boolean isRunning = true;
    while (isRunning) {
      isRunning = System.nanoTime() - start < duration.toNanos();
      for (int slot = 0; slot < slots; slot++) {
        receive.run(slot);
        if (isRunning) {
          send.run(slot);
        }
      }
      requests += slots;
    }
    return new ClosedLoop(requests, System.nanoTime() - start);
  }

  double perSecond() {
    return requests * 1e9 / nanos;
  }
}
